// SPDX-License-Identifier: Apache-2.0
// Tests the built site in Chromium, which is named by the variable CHROMIUM or found on the PATH.
import assert from "node:assert/strict";
import fs from "node:fs";
import http from "node:http";
import path from "node:path";
import { after, before, test } from "node:test";
import { chromium } from "playwright-core";
import { BASE, OUTPUT, SOURCE_URL } from "./settings.mjs";

const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };
const problems = [];
let server, browser, page, root;

function findChromium() {
  const names = ["chromium", "chromium-browser", "google-chrome"];
  const onPath = process.env.PATH.split(path.delimiter).flatMap((folder) =>
    names.map((name) => path.join(folder, name)),
  );
  return (
    process.env.CHROMIUM ?? onPath.find(fs.existsSync) ?? assert.fail("install Chromium, or set CHROMIUM to its path")
  );
}

/** The file that a static host would send for a path, if there is one. */
function fileOf(pathname) {
  const file = path.join(OUTPUT, decodeURIComponent(pathname.replace(/\/$/, "/index.html").slice(BASE.length)));
  return pathname.startsWith(BASE) && fs.statSync(file, { throwIfNoEntry: false })?.isFile() ? file : undefined;
}

before(async () => {
  assert.ok(fs.existsSync(OUTPUT), "build the site first");
  server = http.createServer((request, response) => {
    const file = fileOf(new URL(request.url, root).pathname);
    response.writeHead(file ? 200 : 404, {
      "content-type": TYPES[path.extname(file ?? "")] ?? "application/octet-stream",
    });
    response.end(file && fs.readFileSync(file));
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  root = `http://127.0.0.1:${server.address().port}${BASE}`;
  browser = await chromium.launch({ executablePath: findChromium(), args: ["--disable-gpu", "--disable-quic"] });
  page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  page.setDefaultTimeout(120_000);
  await page.route(
    (url) => !url.href.startsWith(root),
    (route) => {
      problems.push(`${page.url()} requests ${route.request().url()}`);
      return route.abort();
    },
  );
  page.on("response", (response) => {
    if (response.status() >= 400) {
      problems.push(`${page.url()} lacks ${response.url()}`);
    }
  });
  page.on("pageerror", (error) => problems.push(`${page.url()} throws ${error.message}`));
});

after(async () => {
  await browser?.close();
  server?.close();
});

async function open(name) {
  await page.goto(root + name);
  await page.waitForFunction(
    () => !document.querySelector("#app > .Layout") || document.querySelector("#app").__vue_app__,
  );
}

/** With SITE_SCREENSHOTS=FOLDER, the tests leave pictures of what they see. */
async function screenshot(name) {
  if (process.env.SITE_SCREENSHOTS) {
    await page.screenshot({ path: path.join(process.env.SITE_SCREENSHOTS, `${name}.png`), animations: "disabled" });
  }
}

const allPages = () =>
  fs
    .readdirSync(OUTPUT, { recursive: true })
    .map((name) => name.replaceAll("\\", "/"))
    .filter((name) => name.endsWith(".html") && !name.startsWith("source/") && name !== "404.html");

test("every page loads from this host alone, draws its diagrams, and has no broken link", async (context) => {
  const anchors = new Map();
  const links = [];
  let diagrams = 0;
  for (const name of allPages()) {
    await open(name);
    await page.waitForFunction(() =>
      [...document.querySelectorAll("div.diagram")].every((each) => each.querySelector("svg")),
    );
    const found = await page.evaluate(() => ({
      ids: [...document.querySelectorAll("[id]")].map((element) => element.id),
      links: [...document.querySelectorAll("a[href], img")].map((element) => element.href ?? element.src),
      diagrams: document.querySelectorAll("div.diagram").length,
    }));
    anchors.set(path.join(OUTPUT, name), found.ids);
    links.push(
      ...found.links.filter((link) => link.startsWith?.(new URL(root).origin)).map((link) => [name, new URL(link)]),
    );
    diagrams += found.diagrams;
  }
  const broken = links.filter(([, { pathname, hash }]) => {
    const file = fileOf(pathname);
    // The script of a failure page resolves such a fragment itself.
    const selectsEvent = /\/examples\/failure-\w+\.html#event=[\d.]+$/.test(pathname + hash);
    return !file || (hash && !selectsEvent && !anchors.get(file)?.includes(decodeURIComponent(hash.slice(1))));
  });
  context.diagnostic(`${anchors.size} pages, ${links.length} links, ${diagrams} diagrams`);
  assert.deepEqual(
    broken.map(([name, link]) => `${name}: ${link}`),
    [],
  );
  assert.deepEqual(problems.splice(0), []);
  assert.ok(links.length > 0 && diagrams > 0);
});

for (const folder of ["", "zh/"]) {
  test(`a handout in /${folder} shows its pictures and rules, and folds its recipes`, async () => {
    await open(`${folder}lab1-raft.html`);
    const visible = await page.locator(".vp-doc").innerText();
    assert.match(visible, /1A\.11/);
    assert.doesNotMatch(visible, /resetElectionTimer|<\/|:::|\{\.rule/);
    assert.match((await page.locator(".vp-doc details").allTextContents()).join(), /resetElectionTimer/);
    assert.equal(
      await page.locator(".vp-doc img").evaluateAll((all) => all.filter((image) => image.naturalWidth).length),
      4,
    );
  });

  test(`a link to the fine print of a task in /${folder} opens it, and no other folded part`, async () => {
    await open(`${folder}lab4-shardkv.html#4a-task-3-fine-print`);
    await page.getByText(/^4A\.19.*(cost|开销)/).waitFor();
    assert.equal(await page.locator(".vp-doc details[open]").count(), 1);
    await screenshot(`fine-print-${folder ? "zh" : "en"}`);

    await page.goto(`${root}${folder}lab4-shardkv.html#the-client-fine-print`);
    await page.getByText(/^4A\.13.*(cost|开销)/).waitFor();
  });

  test(`the navigation in /${folder} leads to the rules, each with its words, tests and mutants`, async () => {
    await open(folder);
    await page.click(`.VPNavBarMenu a[href$="/${folder}rules.html"]`);
    const row = await page.locator(".vp-doc tr", { hasText: /^\s*1A\.9\b/ }).innerText();
    assert.match(row, folder ? /^1A\.9.*投/ : /^1A\.9.*vote/);
    assert.match(row, /aServerVotesForAtMostOneCandidateInATerm[^]*\bre-\d/);
  });

  for (const words of ["选举", "snapshot", ...(folder ? ["选举定时器"] : [])]) {
    test(`a search for ${words} in /${folder} finds the handout of lab 1`, async () => {
      await open(folder);
      await page.click("#local-search button");
      await page.fill("#localsearch-input", words);
      const result = page.locator(`.VPLocalSearchBox a.result[href^="${BASE}${folder}lab1-raft.html"]`).first();
      await result.waitFor();
      await screenshot(`search-${folder.slice(0, 2)}-${words}`);
      await result.click();
      await page.waitForURL(`${root}${folder}lab1-raft.html*`);
      await page.evaluate(() => sessionStorage.clear());
      assert.deepEqual(problems.splice(0), []);
    });
  }
}

test("the example of a failure shows code only if the site contains the reference", () => {
  for (const language of ["en", "zh"]) {
    const example = fs.readFileSync(path.join(OUTPUT, `examples/failure-${language}.html`), "utf8");
    assert.equal(example.includes("currentTerm++;"), !SOURCE_URL);
  }
});

if (SOURCE_URL) {
  test("the site has no copy of the reference", () => {
    const plainPages = ["solutions/RaftNode.html", "solutions/ShardKv.html"];
    assert.deepEqual(
      ["source", "steps", "zh/steps", ...plainPages, ...plainPages.map((name) => `zh/${name}`)].filter((name) =>
        fs.existsSync(path.join(OUTPUT, name)),
      ),
      [],
    );
  });
} else {
  for (const [step, added, earlier, absent] of [
    ["1B", "log.truncateFrom(index);", "currentTerm++;", "persistent.truncateFrom"],
    ["2D", "leader.pendingReads().add(onResult);", "currentTerm++;", "preVote.ignores"],
    ["4B", "bucket.clear();", "final class GroupState", "pendingDeletions.remove"],
    ["4F", "decide(attempt);", "TxnMessages.run(", "areAllOk"],
  ]) {
    test(`the page of step ${step} highlights its lines, and has neither markers nor other steps`, async () => {
      await open(`steps/${step}.html`);
      const all = await page.locator("body").textContent();
      const highlighted = (await page.locator("ins").allTextContents()).join("");
      assert.ok(highlighted.includes(added));
      assert.ok(all.includes(earlier) && !highlighted.includes(earlier));
      assert.ok(!all.includes(absent));
      assert.doesNotMatch(all, /\/\/ (region|endregion|(before )?\d[A-Z]\b)/);
      await screenshot(`step-${step}`);
      await page.locator("ins", { hasText: added }).first().scrollIntoViewIfNeeded();
      await screenshot(`step-${step}-code`);
    });
  }

  test("the code tour leads to a method in the step that writes it, in the reader's language", async () => {
    for (const folder of ["", "zh/"]) {
      await open(`${folder}code-tour.html`);
      await page.getByRole("link", { name: "RaftNode.propose" }).click();
      await page.waitForURL((url) => url.href.startsWith(`${root}${folder}steps/1B.html#`));
      assert.match(await page.locator(":target").textContent(), /Proposal propose\(/);
    }
  });
}

test("the language switch leads to the same page, which has the anchors of the English one", async () => {
  await open("lab1-raft.html#1b-log-replication");
  await page.hover(".VPNavBarTranslations button");
  await page.click(".VPNavBarTranslations a");
  await page.waitForURL(`${root}zh/lab1-raft.html*`);
  await page.locator('h2[id="1b-log-replication"]', { hasText: "日志复制" }).waitFor();
  assert.equal(await page.getAttribute("html", "lang"), "zh-CN");
  await screenshot("handout");
});

test("the navigation leads to a failure page and to the charts, in the reader's language", async () => {
  for (const [folder, language] of [
    ["", "en"],
    ["zh/", "zh"],
  ]) {
    for (const example of ["failure", "scale"]) {
      await open(folder);
      await screenshot(`home-${language}`);
      await page.click(`.VPNavBarMenu a[href$="${example}-${language}.html"]`);
      await page.waitForURL(`${root}examples/${example}-${language}.html*`);
      await page.locator("svg").first().waitFor();
      assert.ok((await page.getAttribute("html", "lang")).startsWith(language));
      await screenshot(`${example}-${language}`);
    }
  }
  assert.deepEqual(problems.splice(0), []);
});
