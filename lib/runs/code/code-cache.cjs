/**
 * Compiles large scripts with V8's code cache, which skips parsing on later starts. This module is plain
 * JavaScript because it runs before any TypeScript loader is available.
 */
const fs = require("node:fs");
const { dirname } = require("node:path");
const v8 = require("node:v8");
const vm = require("node:vm");
const { isMainThread } = require("node:worker_threads");
const { crc32 } = require("node:zlib");

/**
 * Runs a script and returns its value. If the cache is missing, stale, or damaged, it is written when the process exits,
 * so that it includes the functions that were called.
 *
 * @param {string} name the cache's path without its ending. It must change whenever the text does, because V8
 *   compares only the length.
 */
function runCached(text, filename, name) {
  const cache = `${name}-${v8.cachedDataVersionTag()}-${process.arch}.cache`;
  const cachedData = readCache(cache);
  const script = new vm.Script(text, { filename, ...(cachedData === undefined ? {} : { cachedData }) });
  if (isMainThread && (cachedData === undefined || script.cachedDataRejected))
    beforeFlagsChange(() => {
      fs.mkdirSync(dirname(cache), { recursive: true });
      fs.accessSync(dirname(cache), fs.constants.W_OK);
      const data = script.createCachedData();
      writeWhole(cache, Buffer.concat([data, checksumOf(data)]));
    });
  return script.runInThisContext();
}

const checksumOf = (data) => Buffer.from(Uint32Array.of(crc32(data)).buffer);

/** Returns a cache's data, or undefined if it is missing or damaged. V8 does not check it, and would crash. */
function readCache(path) {
  if (!fs.existsSync(path)) return undefined;
  const bytes = fs.readFileSync(path);
  const data = bytes.subarray(0, -Uint32Array.BYTES_PER_ELEMENT);
  return checksumOf(data).equals(bytes.subarray(data.length)) ? data : undefined;
}

/**
 * Calls `keep` once, at exit or just before the first change to a V8 flag. V8 would reject a code cache that
 * was created under flags other than those of the next start.
 */
function beforeFlagsChange(keep) {
  const { setFlagsFromString } = v8;
  const now = () => {
    v8.setFlagsFromString = setFlagsFromString;
    process.off("exit", now);
    try {
      keep();
    } catch {
      // The installation is read-only or the disk is full. The next start compiles the script again.
    }
  };
  process.once("exit", now);
  v8.setFlagsFromString = (flag) => {
    now();
    setFlagsFromString(flag);
  };
}

/**
 * Writes a file atomically, because other processes may read or write it
 * concurrently. It is flushed before the rename, because a power failure could otherwise leave zeros in it.
 */
function writeWhole(path, content) {
  // Most starts write nothing, so the library is loaded on demand.
  require("write-file-atomic").sync(path, content);
}

module.exports = { runCached, writeWhole };
