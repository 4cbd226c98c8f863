// SPDX-License-Identifier: Apache-2.0
// Writes a page for each stage of the reference. They are plain HTML, because the theme is too narrow for whole files.
import path from "node:path";
import { createHighlighter } from "shiki";
import { escape, pageOf, read, REFERENCE, translationOf, write, writeSource } from "./pages.mjs";
import { BASE } from "./settings.mjs";

/**
 * @typedef {import("./stages.mjs").Stage} Stage
 * @typedef {import("./stages.mjs").Source} Source
 */

const ENGLISH = {
  language: "en",
  folder: "",
  contents: "All pages",
  translation: "简体中文",
  title: "The reference after step ",
  optional: " (optional)",
  introduction:
    "These are the files that this step changes, without their imports. " +
    "The lines that it adds or changes are highlighted. " +
    "A method with a TODO comment or a TodoException belongs to another step.",
  handout: "Read the handout of this step.",
  added: "highlighted lines: ",
  next: "next change",
  complete: "the file with all steps",
};

/** @type {typeof ENGLISH} */
const CHINESE = {
  language: "zh-CN",
  folder: "zh/",
  contents: "全部页面",
  translation: "English",
  title: "参考实现：完成步骤 ",
  optional: "（选做）",
  introduction:
    "下面是这个步骤改动的文件，省略了 import。它新增或修改的行已高亮显示。带有 TODO 注释或 TodoException 的方法属于其他步骤。",
  handout: "阅读这个步骤的实验指导。",
  added: "高亮的行数：",
  next: "下一处改动",
  complete: "包含所有步骤的文件",
};

const THEMES = { light: "github-light-default", dark: "github-dark-default" };

/** A reader sees the next change without a link if it is at most so many lines away. */
const VISIBLE_LINES = 20;

/**
 * The next added line after the added line `index`; undefined if there is none, or if it needs no link.
 *
 * @param {number} index
 * @param {Set<number>} added
 */
function distantChangeAfter(index, added) {
  if (!added.has(index) || added.has(index + 1)) return undefined;
  const next = [...added].find((later) => later > index);
  return next !== undefined && next > index + VISIBLE_LINES ? next : undefined;
}

/**
 * @param {Source} source
 * @param {string[]} coloured the HTML of each line
 * @param {typeof ENGLISH} words
 */
function section({ id, added }, coloured, words) {
  const lines = coloured.map((html, index) => {
    const tag = added.has(index) ? "ins" : "span";
    const next = distantChangeAfter(index, added);
    const link = next === undefined ? "" : `<a href="#${id}-${next}">${words.next} ↓</a>`;
    return `<${tag} id="${id}-${index}">${link}${html}\n</${tag}>`;
  });
  const complete = `<a href="${BASE}${writeSource(REFERENCE + id)}">${words.complete}</a>`;
  return `<section id="${id}"><h2>${id} ${complete}</h2><pre><code>${lines.join("")}</code></pre></section>`;
}

/**
 * @param {Stage} stage
 * @param {Stage[]} stages
 * @param {string[][]} coloured the HTML of each line of each source
 * @param {typeof ENGLISH} words
 */
function page(stage, stages, coloured, words) {
  const chinese = words === CHINESE;
  const messages = read(
    `grader/${stage.lab}/src/main/resources/io/multiraft/grader/text/${stage.lab}${chinese ? "_zh" : ""}.properties`,
  );
  const topic = messages.match(`\\.step\\.${stage.name} *= *(.*)`)?.[1] ?? "";
  const title = escape(`${words.title}${stage.name} · ${topic}${stage.optional ? words.optional : ""}`);
  const handout = pageOf((chinese && translationOf(stage.handout)) || stage.handout, chinese).replace(/md$/, "html");
  const steps = stages.map(
    ({ name }) => `<a href="${name}.html"${name === stage.name ? ' aria-current="page"' : ""}>${name}</a>`,
  );
  const files = stage.sources.map(
    ({ id, added }) =>
      `<li><a href="#${id}-${Math.min(...added)}">${path.posix.basename(id)}</a> (${words.added}${added.size})</li>`,
  );
  const sections = stage.sources.map((source, index) => section(source, coloured[index], words));
  return `<!doctype html><html lang="${words.language}"><meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${title}</title><link rel="icon" href="data:,"><link rel="stylesheet" href="${BASE}steps/steps.css">
<nav><a href="${BASE}${words.folder}contents.html">${words.contents}</a>${steps.join("")}
<a href="${BASE}${chinese ? "" : CHINESE.folder}steps/${stage.name}.html">${words.translation}</a></nav>
<h1>${title}</h1><p>${words.introduction} <a href="${BASE}${handout}#${stage.section}">${words.handout}</a></p>
<ul>${files.join("")}</ul>${sections.join("\n")}</html>\n`;
}

/** @param {Stage[]} stages */
export async function writeSteps(stages) {
  const highlighter = await createHighlighter({ langs: ["java"], themes: Object.values(THEMES) });
  const colour = (/** @type {Source} */ { lines }) =>
    highlighter
      .codeToTokensWithThemes(lines.join("\n"), { lang: "java", themes: THEMES })
      .map((tokens) =>
        tokens
          .map(
            ({ content, variants: { light, dark } }) =>
              `<span style="color:light-dark(${light.color},${dark.color})">${escape(content)}</span>`,
          )
          .join(""),
      );
  write("public/steps/steps.css", read("docs/site/steps.css"));
  for (const stage of stages) {
    const coloured = stage.sources.map(colour);
    for (const words of [ENGLISH, CHINESE]) {
      write(`public/${words.folder}steps/${stage.name}.html`, page(stage, stages, coloured, words));
    }
  }
}
