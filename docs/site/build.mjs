// SPDX-License-Identifier: Apache-2.0
// Builds the site in target/site. With --keep-examples, what ./lab has written for an earlier build is used again.
/// <reference path="modules.d.ts" />
import fs from "node:fs";
import path from "node:path";
import { build } from "vitepress";
import { copyExamples, writeExamples, writeRules } from "./examples.mjs";
import { writePages } from "./pages.mjs";
import { EXAMPLES, OUTPUT, PAGES, SITE, SOURCE_URL, STAGES } from "./settings.mjs";
import { readStages } from "./stages.mjs";
import { writeSteps } from "./steps.mjs";

try {
  const unknown = process.argv.slice(2).find((argument) => argument !== "--keep-examples");
  if (unknown) {
    throw new Error(`unknown option ${unknown}; the only one is --keep-examples`);
  }
  fs.rmSync(PAGES, { recursive: true, force: true });
  if (!process.argv.includes("--keep-examples")) {
    fs.rmSync(EXAMPLES, { recursive: true, force: true });
    fs.rmSync(STAGES, { recursive: true, force: true });
  }
  const stages = SOURCE_URL ? [] : readStages();
  writePages(stages);
  writeRules();
  if (stages.length > 0) {
    await writeSteps(stages);
  }
  writeExamples();
  copyExamples();
  fs.copyFileSync(
    path.join(SITE, "node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js"),
    path.join(PAGES, "public/mermaid.js"),
  );
  await build(SITE);
  console.log(`The site is in ${OUTPUT}.`);
} catch (error) {
  console.error(`site: ${error instanceof Error ? error.message : error}`);
  process.exitCode = 1;
}
