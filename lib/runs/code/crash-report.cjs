/**
 * Shortens Node's report of an uncaught error that passed through the bundle. By default, the report starts with
 * a line of minified code, and most of its frames point into that code.
 */
const fs = require("node:fs");
const { fileURLToPath } = require("node:url");
const vm = require("node:vm");

/** Matches a stack frame in a file. Captures the file's path or URL, the line, and the column. */
const FRAME = /^ +at (?:async )?(?:.*? \()?((?:file:|\/|[A-Za-z]:\\).*):(\d+):(\d+)\)?$/;
/** Matches the frame of a built-in function, such as `Array.map`. */
const BUILT_IN = /^ +at .*\((<anonymous>|index \d+|node:internal\/async_local_storage.*)\)$/;
/** Replaces each series of frames in the bundle. */
const OMITTED = "    at protolab (PROTOLAB_DEBUG=1 shows these frames)";
/** Longer lines are probably generated, so they are not quoted. */
const MAX_LINE = 300;

/**
 * Rewrites the stacks of an error and its causes, for a process that is about to crash.
 *
 * @param {string} bundle the bundle's path
 */
function shortenReport(error, bundle) {
  const seen = new Set();
  for (let one = error; typeof one?.stack === "string" && !seen.has(one); one = one.cause) {
    seen.add(one);
    const lines = one.stack.split("\n");
    const isBundled = (line) => FRAME.exec(line)?.[1] === bundle;
    if (!lines.some(isBundled)) continue;
    const short = [];
    for (const line of lines) {
      if (short.at(-1) === OMITTED && (isBundled(line) || BUILT_IN.test(line))) continue;
      short.push(isBundled(line) ? OMITTED : line);
    }
    const quote = one === error ? quotedCaller(short) : "";
    if (one === error) hideThrowingLine(error);
    one.stack = quote + short.join("\n");
  }
}

/** Quotes the innermost line of the user's own code in Node's format. Returns "" if the stack has none. */
function quotedCaller(frames) {
  for (const frame of frames) {
    const [, place, line, column] = FRAME.exec(frame) ?? [];
    if (place === undefined || /[\\/]node_modules[\\/]/.test(place)) continue;
    const file = place.startsWith("file:") ? fileURLToPath(place) : place;
    const text = fs.existsSync(file) ? fs.readFileSync(file, "utf8").split(/\r?\n/)[line - 1] : undefined;
    if (text === undefined || text.length > MAX_LINE) return "";
    return `${file}:${line}\n${text}\n${text.slice(0, column - 1).replace(/[^\t]/g, " ")}^\n\n`;
  }
  return "";
}

/**
 * Keeps Node from printing the line that threw an error. When an error leaves a `vm` script, Node adds that
 * script's line to the error's stack instead, where the caller can overwrite it.
 */
function hideThrowingLine(error) {
  try {
    vm.runInNewContext("throw error", { error }, { displayErrors: true });
  } catch {
    // This is the same error.
  }
}

module.exports = { shortenReport };
