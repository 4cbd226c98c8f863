// SPDX-License-Identifier: Apache-2.0
// What the site uses of its libraries, so that .ci/lint can check the types without installing them.

declare module "vitepress" {
  export function build(root: string): Promise<void>;
  export function onContentUpdated(action: () => void): void;
  export function useData(): { isDark: { value: boolean } };
  export function withBase(path: string): string;
}

declare module "vitepress/theme" {
  const theme: object;
  export default theme;
}

declare module "vue" {
  export function h(tag: string, properties: object): object;
  export function onMounted(action: () => void): void;
  export function ref<T>(value: T): { value: T };
  export function watch<T>(source: { value: T }, action: () => void): void;
}

declare module "shiki" {
  type Token = { content: string; variants: Record<string, { color: string }> };
  export function createHighlighter(options: object): Promise<{ codeToTokensWithThemes(code: string, options: object): Token[][] }>;
}

declare module "smol-toml" {
  /** The site reads only the files lab.toml. */
  export function parse(text: string): { handout: string; steps: { name: string; section: string }[] };
}

declare module "*.css";

interface Window {
  mermaid: {
    initialize(options: object): void;
    render(id: string, source: string): Promise<{ svg: string }>;
  };
}
