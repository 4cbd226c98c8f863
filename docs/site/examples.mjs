// SPDX-License-Identifier: Apache-2.0
// Lets the grader write the pages that the site shows as examples, in both languages.
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import { EXAMPLES, HOME, PAGES, SOURCE_URL } from "./settings.mjs";

const LANGUAGES = ["en", "zh"];

/** The mutant whose failure is shown: a server that forgets its vote in a crash. */
const MUTANT = "lab1/rp-01-votedfor-not-persisted";

/**
 * Runs a command of the grader.
 * @param {string[]} parameters
 * @param {"inherit" | "pipe"} output with "pipe", the output is returned instead of shown
 */
export function lab(parameters, output = "inherit") {
  console.log(`./lab ${parameters.join(" ")}`);
  const launcher = process.platform === "win32" ? ["cmd", "/c", ".\\lab.cmd"] : ["./lab"];
  const { status, stdout, error } = spawnSync(launcher[0], [...launcher.slice(1), ...parameters], {
    cwd: HOME,
    stdio: ["inherit", output, "inherit"],
    encoding: "utf8",
  });
  if (status !== 0) {
    throw new Error(`./lab ${parameters[0]} has failed: ${error?.message ?? "see its message above"}`);
  }
  return stdout;
}

/** Writes the table of the rules among the pages. It only quotes the handouts, so the search leaves it out. */
export function writeRules() {
  for (const language of LANGUAGES) {
    const table = lab(["mutants", "--rules", "--lang", language], "pipe");
    fs.writeFileSync(
      path.join(PAGES, language === "zh" ? "zh" : "", "rules.md"),
      `---\nsearch: false\n---\n\n${table}`,
    );
  }
}

/**
 * A site that does not contain the reference must not show parts of it on the page of a mutant.
 *
 * @param {string} file
 */
function removeCode(file) {
  const page = fs.readFileSync(file, "utf8").replace(/(?<=id="timeline">)[^<]*/, (data) => {
    const timeline = JSON.parse(data);
    delete timeline.listing;
    for (const event of timeline.events) {
      delete event.code;
    }
    return JSON.stringify(timeline).replaceAll("<", "\\u003c");
  });
  fs.writeFileSync(file, page);
}

/** Writes those examples that do not exist yet. */
export function writeExamples() {
  fs.mkdirSync(EXAMPLES, { recursive: true });
  for (const language of LANGUAGES) {
    const failure = path.join(EXAMPLES, `failure-${language}.html`);
    if (!fs.existsSync(failure)) {
      const folder = path.join(EXAMPLES, "mutants");
      lab(["mutants", path.basename(MUTANT), "--hints", "--pages", folder, "--lang", language]);
      fs.renameSync(path.join(folder, `${MUTANT}.html`), failure);
      fs.rmSync(folder, { recursive: true });
    }
    const charts = path.join(EXAMPLES, `scale-${language}.html`);
    if (!fs.existsSync(charts)) {
      const folder = path.join(EXAMPLES, "scale");
      lab(["bench", "scale", "--impl", "reference", "--out", folder, "--lang", language]);
      fs.renameSync(path.join(folder, "scale.html"), charts);
      fs.rmSync(folder, { recursive: true });
    }
  }
}

/** Copies the examples into the site. The originals keep their code, because the next build may need it. */
export function copyExamples() {
  const folder = path.join(PAGES, "public/examples");
  fs.cpSync(EXAMPLES, folder, { recursive: true });
  if (SOURCE_URL) {
    for (const language of LANGUAGES) {
      removeCode(path.join(folder, `failure-${language}.html`));
    }
  }
}
