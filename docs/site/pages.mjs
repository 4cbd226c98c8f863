// SPDX-License-Identifier: Apache-2.0
// Turns the Markdown files of the repository into the pages of the site. Files are named by their path in the
// repository, and pages by their path in the site, both with forward slashes.
import fs from "node:fs";
import path from "node:path";
import { HOME, PAGES, SOURCE_URL } from "./settings.mjs";
import { locate } from "./stages.mjs";

export const REFERENCE = "solutions/src/main/java/io/multiraft/solutions/";

/** The Markdown files that consist of code of the reference. They become pages only if the site contains it. */
const PLAIN_REFERENCE = ["solutions/RaftNode.md", "solutions/ShardKv.md"];

const FENCED = /(^```[^]*?^```$)/m;
const LINK = /(!?)\[((?:[^\]`]|`[^`]*`)*)\]\(([^)\s]+)\)/g;
const ENGLISH_ONLY = "---\nsearch: false\n---\n\n::: info 本页只有英文版。\n:::\n\n";

/** @param {string} file */
export const read = (file) => fs.readFileSync(path.join(HOME, file), "utf8").replaceAll("\r\n", "\n");

/** @param {string} raw */
export const escape = (raw) => raw.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

/** @param {string} file */
const isChinese = (file) => file.endsWith("README.zh-CN.md") || file.startsWith("docs/zh/");

/**
 * The Chinese version of an English file, if there is one.
 * @param {string} file
 */
export function translationOf(file) {
  const translation = file.startsWith("docs/")
    ? file.replace("docs/", "docs/zh/")
    : file.replace(/README\.md$/, "README.zh-CN.md");
  return translation !== file && fs.existsSync(path.join(HOME, translation)) ? translation : undefined;
}

/**
 * The page that shows a file. Every page exists in both languages, so that the language switch always has a target.
 * @param {string} file
 * @param {boolean} chinese whether the reader comes from a Chinese page
 */
export function pageOf(file, chinese) {
  const folder = isChinese(file) || (chinese && !translationOf(file)) ? "zh/" : "";
  const name = file
    .replace(/^docs\/(zh\/)?README.md$/, "contents.md")
    .replace(/^docs\/(zh\/)?/, "")
    .replace(/README(\.zh-CN)?\.md$/, "index.md");
  return folder + name;
}

/**
 * @param {string} name path in the folder of the pages
 * @param {string | Buffer} content
 */
export function write(name, content) {
  fs.mkdirSync(path.dirname(path.join(PAGES, name)), { recursive: true });
  fs.writeFileSync(path.join(PAGES, name), content);
}

/**
 * Writes a page that shows a source file, or the names of the files in a folder, and returns its path.
 * @param {string} file
 */
export function writeSource(file) {
  const location = path.join(HOME, file);
  const text = fs.statSync(location).isDirectory() ? fs.readdirSync(location).sort().join("\n") : read(file);
  // GitHub Pages leaves out folders whose names begin with a dot.
  const page = `source/${file.replace(/(^|\/)\./g, "$1dot-")}.html`;
  write(
    `public/${page}`,
    `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="color-scheme" content="light dark">` +
      `<title>${escape(path.posix.basename(file))}</title><h3>${escape(file)}</h3><pre>${escape(text)}</pre></html>\n`,
  );
  return page;
}

/**
 * Writes the page of a file, and returns the Markdown files to which it links.
 * @param {string} file
 * @param {boolean} chinese whether the page belongs to the Chinese part of the site
 * @param {import("./stages.mjs").Stage[]} stages
 */
function writePage(file, chinese, stages) {
  const page = pageOf(file, chinese);
  /** @type {string[]} */
  const linked = [];
  const relative = (/** @type {string} */ to) => `./${path.posix.relative(path.posix.dirname(page), to)}`;

  /** @type {(link: string, image: string, text: string, address: string) => string} */
  const convertLink = (link, image, text, address) => {
    if (address.includes("://") || address.startsWith("#")) {
      return link;
    }
    const [name, anchor] = address.split(/(?=#)/);
    const target = path.posix.join(path.posix.dirname(file), name).replace(/\/$/, "");
    if (!fs.existsSync(path.join(HOME, target))) {
      throw new Error(`${file} links to ${target}, which does not exist`);
    }
    if (target.endsWith(".md") && !(SOURCE_URL && PLAIN_REFERENCE.includes(target))) {
      linked.push(target);
      return `[${text}](${relative(pageOf(target, chinese))}${anchor ?? ""})`;
    }
    if (image) {
      write(target, fs.readFileSync(path.join(HOME, target)));
      return `![${text}](${relative(target)})`;
    }
    // With a target, the link is left to the browser: VitePress would look for a page of its own.
    const place =
      target.startsWith(REFERENCE) && locate(stages, target.slice(REFERENCE.length), text.match(/\.(\w+)`$/)?.[1]);
    if (place) {
      return `[${text}](${relative(`${chinese ? "zh/" : ""}steps`)}/${place}){target=_self}`;
    }
    return SOURCE_URL
      ? `[${text}](${SOURCE_URL}${target})`
      : `[${text}](${relative(writeSource(target))}){target=_self}`;
  };

  const convert = (/** @type {string} */ prose) =>
    prose
      .replace(/^<!--.*-->\n/gm, "")
      .replace(/ <a id="([^"]+)"[^>]*><\/a>$/gm, " {#$1}")
      // The site allows no HTML, so the folded parts and the labels of rules take the syntax of VitePress.
      .replace(/^<details><summary>(.*)<\/summary><a id="([^"]+)"><\/a>$/gm, "::: details $1 {#$2}")
      .replace(/^<details><summary>(.*)<\/summary>$/gm, (_, title) => `::: details ${title.replace(/<\/?code>/g, "`")}`)
      .replace(/^<\/details>$/gm, ":::")
      .replace(/(?<!`)<sub>([^<]+)<\/sub>/g, "`$1`{.rule}")
      .replace(LINK, convertLink);
  const parts = read(file)
    .split(FENCED)
    .map((part, index) => (index % 2 === 0 ? convert(part) : part));
  write(page, (chinese && !isChinese(file) ? ENGLISH_ONLY : "") + parts.join(""));
  return linked;
}

/**
 * Writes the pages of all Markdown files that can be reached from the README.
 * @param {import("./stages.mjs").Stage[]} stages where links to the reference lead
 */
export function writePages(stages) {
  const files = new Set(["README.md", "README.zh-CN.md"]);
  for (const file of files) {
    writePage(file, isChinese(file), stages).forEach((linked) => files.add(linked));
    const translation = translationOf(file);
    if (translation) {
      files.add(translation);
    } else if (!isChinese(file)) {
      writePage(file, true, stages);
    }
  }
}

/**
 * The sidebar of a language: the sections of its list of pages, with the link that begins each row of their tables.
 * @param {string} folder "" or "zh/"
 */
export function sidebar(folder) {
  const sections = fs.readFileSync(path.join(PAGES, folder, "contents.md"), "utf8").split(/^## /m);
  return sections.slice(1).map((section) => ({
    text: section.split(/ \{#|\n/)[0],
    items: [...section.matchAll(/^\| \[([^\]]+)\]\(([^)]+)\)/gm)].map(([, text, address]) => ({
      text,
      link: path.posix.join("/", folder, address).replace(/(index)?\.md$/, ""),
    })),
  }));
}

/**
 * The Chinese headings of a page by their anchors; none if the page is not translated.
 * @param {string} page path of the English or the Chinese page
 */
export function chineseHeadings(page) {
  const text = fs.readFileSync(path.join(PAGES, "zh", page.replace(/^zh\//, "")), "utf8");
  return new Map([...text.matchAll(/^#+ (.+) \{#(.+)\}$/gm)].map(([, heading, anchor]) => [anchor, heading]));
}
