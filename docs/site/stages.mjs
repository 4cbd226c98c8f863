// SPDX-License-Identifier: Apache-2.0
// Lets the grader write the reference as it is after each step, and finds the lines that the step has added.
import { execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs";
import path from "node:path";
import { parse } from "smol-toml";
import { lab } from "./examples.mjs";
import { HOME, STAGES } from "./settings.mjs";

/**
 * @typedef {{ name: string, lab: string, handout: string, section: string, optional: boolean }} Step
 * @typedef {{ id: string, lines: string[], added: Set<number> }} Source A file such as lab1/RaftNode.java, with the
 *   indices of its new lines.
 * @typedef {Step & { sources: Source[] }} Stage A step with the files that it changes.
 */

/** The comment that names the step of a single line. */
const LINE_MARKER = / \/\/ \d[A-Z](?:(?:,| to) \d[A-Z])*$/;

/** @returns {Step[]} */
function readSteps() {
  const labs = fs.readdirSync(path.join(HOME, "grader")).filter((name) => /^lab\d$/.test(name));
  return labs.sort().flatMap((name) => {
    const file = path.join(HOME, "grader", name, "src/main/resources/io/multiraft/grader/course/lab.toml");
    const { handout, steps } = parse(fs.readFileSync(file, "utf8"));
    return steps.map((step) => ({ lab: name, handout, optional: false, ...step }));
  });
}

/**
 * Returns the folder with the code of exactly these steps. Writes it, unless an earlier build has.
 * @param {Step[]} included
 */
function writeCode(included) {
  const steps = included.map((step) => step.name);
  const folder = path.join(STAGES, steps.at(-1) ?? "skeleton");
  if (!fs.existsSync(folder)) {
    if (!fs.existsSync(STAGES)) {
      lab(["--version"]); // builds the grader
    }
    const java = process.env.JAVA_HOME ? path.join(process.env.JAVA_HOME, "bin/java") : "java";
    const options = [`-Dlab.home=${HOME}`, "-cp", path.join(HOME, "grader/target/lab/grader.jar")];
    execFileSync(java, [...options, "io.multiraft.grader.skeleton.SkeletonFolder", folder, ...steps]);
  }
  return folder;
}

/**
 * The indices of the lines that the file `after` has in addition to the file `before`.
 * @param {string} before
 * @param {string} after
 */
function addedLines(before, after) {
  if (fs.readFileSync(before).equals(fs.readFileSync(after))) {
    return [];
  }
  const options = ["--no-index", "--no-color", "--no-ext-diff", "--patience", "--unified=0", "--inter-hunk-context=0"];
  const { status, stdout, stderr, error } = spawnSync("git", ["diff", ...options, before, after], { encoding: "utf8" });
  if (status !== 1) {
    throw new Error(`git diff has failed: ${error?.message ?? stderr}`);
  }
  return [...stdout.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))?/gm)].flatMap(([, first, count]) =>
    Array.from({ length: Number(count ?? 1) }, (_, offset) => Number(first) - 1 + offset),
  );
}

/**
 * The files that differ between two folders, without their imports.
 * @param {string} before
 * @param {string} after
 * @returns {Source[]}
 */
function changedSources(before, after) {
  const names = fs.readdirSync(after, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".java"));
  return names.sort().flatMap((name) => {
    const all = fs.readFileSync(path.join(after, name), "utf8").trimEnd().split("\n");
    const start = all.findIndex((line) => !/^(\/\/ SPDX|package |import |$)/.test(line));
    const added = addedLines(path.join(before, name), path.join(after, name)).filter((index) => index >= start);
    const id = name.replaceAll("\\", "/").replace(/.*\/io\/multiraft\//, "");
    const lines = all.slice(start).map((line) => line.replace(LINE_MARKER, ""));
    return added.length === 0 ? [] : [{ id, lines, added: new Set(added.map((index) => index - start)) }];
  });
}

/**
 * The stage of each step. Of the earlier optional steps, a stage has only those that lead directly to an optional step.
 * @returns {Stage[]}
 */
export function readStages() {
  const steps = readSteps();
  return steps.map((step, index) => {
    const earlier = steps
      .slice(0, index)
      .filter((each, at) => !each.optional || steps.slice(at, index + 1).every((next) => next.optional));
    return { ...step, sources: changedSources(writeCode(earlier), writeCode([...earlier, step])) };
  });
}

/**
 * Where a reader finds the plain version of a file, or of one of its members: in the last required step that
 * changes it.
 * @param {Stage[]} stages
 * @param {string} id
 * @param {string | undefined} member
 * @returns {string | undefined} the name of a step's page with an anchor; undefined if no step changes the file
 */
export function locate(stages, id, member) {
  const declaration = new RegExp(`^ {4}\\w[^=(]* ${member}(\\(|;| =)`);
  const places = stages.flatMap((stage) =>
    stage.sources
      .filter((source) => source.id === id)
      .map(({ lines, added }) => {
        const first = member ? lines.findIndex((line) => declaration.test(line)) : -1;
        const last = lines[first]?.endsWith(";") ? first : lines.indexOf("    }", first);
        return { stage, first, changes: first >= 0 && [...added].some((index) => first <= index && index <= last) };
      }),
  );
  const required = places.filter(({ stage }) => !stage.optional);
  const changing = (/** @type {typeof places} */ some) => some.filter(({ changes }) => changes).at(-1);
  const place = changing(required) ?? changing(places) ?? required.at(-1) ?? places.at(-1);
  return place && `${place.stage.name}.html#${id}${place.first < 0 ? "" : `-${place.first}`}`;
}
