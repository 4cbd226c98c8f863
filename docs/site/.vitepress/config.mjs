// SPDX-License-Identifier: Apache-2.0
import { chineseHeadings, sidebar } from "../pages.mjs";
import { BASE, OUTPUT, PAGES, SOURCE_URL } from "../settings.mjs";

/**
 * @typedef {{ info: string, content: string, attrSet(name: string, value: string): void }} Token
 * @typedef {(tokens: Token[], index: number, ...rest: unknown[]) => string} Rule
 * @typedef {{ relativePath: string, frontmatter?: { search?: boolean } }} Environment
 * @typedef {{
 *   renderer: { rules: Record<string, Rule> },
 *   render(source: string, environment: Environment): string,
 * }} Markdown
 */

/**
 * Splits a text for the search. Chinese has no blanks between its words, so it is split into overlapping pairs of
 * characters. VitePress sends the source of this function to the browser, so it must not use anything outside itself.
 * @param {string} text
 */
function tokenize(text) {
  return (text.match(/\p{Script=Han}+|(?:(?!\p{Script=Han})[\p{L}\p{N}])+/gu) ?? []).flatMap((run) =>
    /\p{Script=Han}/u.test(run) && run.length > 2 ? Array.from(run.slice(1), (second, i) => run[i] + second) : [run],
  );
}

/**
 * Renders a page for the search. Each section also gets its heading in the other language, so that a term finds it in
 * both parts of the site.
 * @param {string} source
 * @param {Environment} environment
 * @param {Markdown} markdown
 */
function renderForSearch(source, environment, markdown) {
  const html = markdown.render(source, environment);
  if (environment.frontmatter?.search === false) {
    return "";
  }
  const headings = chineseHeadings(environment.relativePath);
  const chinese = environment.relativePath.startsWith("zh/");
  return html.replace(
    /<h\d id="([^"]+)".*?<\/h\d>/g,
    (heading, anchor) => `${heading} ${chinese ? anchor : (headings.get(anchor) ?? "")} `,
  );
}

/** @param {Markdown} markdown */
function configureMarkdown(markdown) {
  const rules = markdown.renderer.rules;
  const { fence, code_inline: inlineCode } = rules;
  rules.fence = (tokens, index, ...rest) => {
    if (tokens[index].info === "pseudocode") {
      tokens[index].info = "text"; // there is nothing to highlight
    }
    return tokens[index].info === "mermaid"
      ? `<Diagram source="${encodeURIComponent(tokens[index].content)}" />`
      : fence(tokens, index, ...rest);
  };
  rules.code_inline = (tokens, index, ...rest) => {
    tokens[index].attrSet("v-pre", ""); // Vue would evaluate {{…}}
    return inlineCode(tokens, index, ...rest);
  };
}

/**
 * @param {"en" | "zh"} language
 * @param {[string, string, string, string, string]} labels
 */
function navigation(language, [contents, rules, steps, failure, scale]) {
  const folder = language === "zh" ? "zh/" : "";
  return {
    sidebar: sidebar(folder),
    nav: [
      { text: contents, link: `/${folder}contents` },
      { text: rules, link: `/${folder}rules` },
      ...(SOURCE_URL ? [] : [{ text: steps, link: `/${folder}steps/1A.html`, target: "_self" }]),
      { text: failure, link: `/examples/failure-${language}.html`, target: "_self" },
      { text: scale, link: `/examples/scale-${language}.html`, target: "_self" },
    ],
  };
}

export default {
  base: BASE,
  srcDir: PAGES,
  outDir: OUTPUT,
  cacheDir: "target/cache",
  head: [["link", { rel: "icon", href: "data:," }]],
  markdown: {
    html: false,
    linkify: false,
    // the anchors that GitHub makes, to which the pages and the grader link
    anchor: {
      slugify: (/** @type {string} */ heading) =>
        heading
          .toLowerCase()
          .replace(/[^\p{L}\p{N} _-]/gu, "")
          .replaceAll(" ", "-"),
    },
    config: configureMarkdown,
  },
  themeConfig: {
    outline: [2, 3],
    search: {
      provider: "local",
      options: {
        _render: renderForSearch,
        miniSearch: { options: { tokenize }, searchOptions: { combineWith: "AND" } },
        locales: {
          zh: {
            translations: {
              button: { buttonText: "搜索", buttonAriaLabel: "搜索" },
              modal: {
                displayDetails: "显示详情",
                resetButtonTitle: "清除",
                backButtonTitle: "关闭",
                noResultsText: "没有找到",
                footer: { selectText: "打开", navigateText: "切换", closeText: "关闭" },
              },
            },
          },
        },
      },
    },
  },
  locales: {
    root: {
      label: "English",
      lang: "en",
      title: "Multi-Raft labs",
      description: "Build a sharded, replicated key-value store in Java",
      themeConfig: navigation("en", ["All pages", "Rules", "Code by step", "A failed test", "Scaling charts"]),
    },
    zh: {
      label: "简体中文",
      lang: "zh-CN",
      title: "Multi-Raft 实验",
      description: "用 Java 构建带复制的分片键值存储",
      themeConfig: {
        ...navigation("zh", ["全部页面", "规则", "各步骤的代码", "失败页面示例", "扩展性图表"]),
        outline: { level: [2, 3], label: "本页内容" },
        docFooter: { prev: "上一页", next: "下一页" },
        langMenuLabel: "切换语言",
        returnToTopLabel: "回到顶部",
        sidebarMenuLabel: "目录",
        skipToContentLabel: "跳到正文",
        darkModeSwitchLabel: "外观",
        lightModeSwitchTitle: "切换到浅色模式",
        darkModeSwitchTitle: "切换到深色模式",
        notFound: {
          title: "页面不存在",
          quote: "请使用搜索，或者回到首页。",
          linkText: "回到首页",
          linkLabel: "回到首页",
        },
      },
    },
  },
};
