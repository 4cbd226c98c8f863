// SPDX-License-Identifier: Apache-2.0
// The default theme, with a component that draws the Mermaid diagrams. A link to a folded part opens it.
import { onContentUpdated, useData, withBase } from "vitepress";
import DefaultTheme from "vitepress/theme";
import { h, onMounted, ref, watch } from "vue";
import "./style.css";

/** @type {Promise<unknown> | undefined} */
let mermaidLoaded;
let diagramCount = 0;

/** Mermaid is large, so only a page with a diagram loads it. */
function loadMermaid() {
  mermaidLoaded ??= new Promise((onload, onerror) =>
    document.head.append(
      Object.assign(document.createElement("script"), { src: withBase("/mermaid.js"), onload, onerror }),
    ),
  );
  return mermaidLoaded;
}

const Diagram = {
  props: { source: String },
  /** @param {{ source: string }} properties the text of the diagram, encoded as in a URL */
  setup(properties) {
    const { isDark } = useData();
    const svg = ref("");
    const draw = async () => {
      await loadMermaid();
      window.mermaid.initialize({ startOnLoad: false, theme: isDark.value ? "dark" : "neutral" });
      svg.value = (await window.mermaid.render(`diagram-${diagramCount++}`, decodeURIComponent(properties.source))).svg;
    };
    onMounted(draw);
    watch(isDark, draw);
    return () => h("div", { class: "diagram", innerHTML: svg.value });
  },
};

function openLinkedFold() {
  const target = document.getElementById(location.hash.slice(1));
  if (target instanceof HTMLDetailsElement) {
    target.open = true;
  }
}

export default {
  extends: DefaultTheme,
  setup() {
    onContentUpdated(openLinkedFold);
    onMounted(() => {
      openLinkedFold();
      window.addEventListener("hashchange", openLinkedFold);
    });
  },
  /** @param {{ app: { component(name: string, component: object): void } }} context */
  enhanceApp({ app }) {
    app.component("Diagram", Diagram);
  },
};
