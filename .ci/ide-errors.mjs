// SPDX-License-Identifier: Apache-2.0
// Usage: node ide-errors.mjs JDTLS FOLDER WORKSPACE
// Lets the Eclipse JDT language server import and build FOLDER, and prints the errors that it reports.
import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { pathToFileURL } from "node:url";

const ERROR = 1;
const TIME_LIMIT_MILLIS = 20 * 60_000;

const [program, folder, workspace] = process.argv.slice(2);
// With the single thread that this pool has on two cores, a search and the server's indexer can wait for each other.
const options = ["--jvm-arg=-Xmx2g", "--jvm-arg=-Djava.util.concurrent.ForkJoinPool.common.parallelism=4"];
const server = spawn(program, ["-data", workspace, ...options], { stdio: ["pipe", "pipe", "ignore"] });
const signal = AbortSignal.timeout(TIME_LIMIT_MILLIS);
const received = new EventEmitter();
/** @type {Map<string, string[]>} */
const errors = new Map();
let lastId = 0;

/** @param {object} message */
function send(message) {
  const body = Buffer.from(JSON.stringify({ jsonrpc: "2.0", ...message }));
  server.stdin.write(`Content-Length: ${body.length}\r\n\r\n`);
  server.stdin.write(body);
}

/**
 * @param {string} method
 * @param {unknown} params
 * @returns {Promise<any>} the result
 */
async function request(method, params) {
  send({ id: ++lastId, method, params });
  const [result] = await once(received, `reply ${lastId}`, { signal });
  return result;
}

/** @param {{id?: number, method?: string, params?: any, result?: unknown}} message */
function handle({ id, method, params, result }) {
  if (method === undefined) {
    received.emit(`reply ${id}`, result);
  } else if (id !== undefined) {
    send({ id, result: null });
  } else if (method === "language/status") {
    received.emit(`status ${params.type}`);
  } else if (method === "textDocument/publishDiagnostics") {
    /** @type {{severity: number, message: string}[]} */
    const diagnostics = params.diagnostics;
    errors.set(
      params.uri,
      diagnostics.filter((each) => each.severity === ERROR).map((each) => each.message),
    );
  }
}

let unread = Buffer.alloc(0);
server.stdout.on("data", (chunk) => {
  unread = Buffer.concat([unread, chunk]);
  for (let end; (end = unread.indexOf("\r\n\r\n")) >= 0;) {
    const start = end + 4;
    const length = Number(/Content-Length: (\d+)/.exec(unread.toString("latin1", 0, end))?.[1]);
    if (unread.length < start + length) {
      return;
    }
    handle(JSON.parse(unread.toString("utf8", start, start + length)));
    unread = unread.subarray(start + length);
  }
});

try {
  const ready = once(received, "status ServiceReady", { signal });
  await request("initialize", {
    rootUri: pathToFileURL(folder).href,
    capabilities: {},
    initializationOptions: { settings: { java: { import: { gradle: { enabled: false } } } } },
  });
  send({ method: "initialized", params: {} });
  await ready;
  await request("java/buildWorkspace", false);
  // A project that was not imported has no errors either.
  const generated = await request("workspace/symbol", { query: "AppendEntriesRequest" });
  const lines = [...errors].flatMap(([file, messages]) => messages.map((message) => `${file}: ${message}`));
  if (!generated?.length) {
    lines.push("the generated class AppendEntriesRequest was not found");
  }
  console.log([...lines, `${folder}: ${lines.length} errors`].join("\n"));
  process.exitCode = lines.length === 0 ? 0 : 1;
} finally {
  server.kill("SIGKILL");
}
