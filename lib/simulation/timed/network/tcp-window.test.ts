import assert from "node:assert/strict";
import { test } from "node:test";
import { randomStreams } from "../../../core/random/random.ts";
import type { NetworkSpec } from "../../../core/spec/system.ts";
import { INITIAL_WINDOW } from "../../../core/spec/tcp.ts";
import { TcpWindow } from "./tcp-window.ts";

/** Returns a window with a round trip of 2 s, after one message of seven initial windows. */
function after(tcpSlowStart: boolean): TcpWindow {
  const spec = { transport: "tcp", tcpWindow: 4 * INITIAL_WINDOW, tcpSlowStart } as NetworkSpec;
  const window = new TcpWindow(spec, 2, randomStreams(1).stream("network"));
  window.send(7 * INITIAL_WINDOW, 0);
  return window;
}

test("a message has one part for each size of its window, at one window per round trip", () => {
  const partsOf = (window: TcpWindow): number[][] =>
    window
      .partsOf(14 * INITIAL_WINDOW, 1)
      .map(({ start, bytes, rate }) => [start, bytes / INITIAL_WINDOW, rate / INITIAL_WINDOW]);
  // Headers double the bytes on the wire.
  assert.deepEqual(partsOf(after(false)), [[1, 14, 4]]);
  assert.deepEqual(partsOf(after(true)), [
    [1, 2, 1],
    [2, 4, 2],
    [4, 8, 4],
  ]);
});
