import assert from "node:assert/strict";
import { test } from "node:test";
import { cpu, disk } from "../core/spec/machines.ts";
import { networks } from "../core/spec/networks.ts";
import { buildSystem, type Machines } from "../protocols/system.ts";
import { erased, type Protocol } from "./protocol.ts";
import { simulateRun } from "./timed/run.ts";

type Message = { readonly kind: "data" };

/** Links of 1 MB/s without propagation delay. */
const LINKS = { network: networks.lan({ nodes: 3, rtt: 0, bandwidth: 8e6 }) };

/**
 * Returns when the one-second timer of each node fires. Node 0 writes and sends `bytes` to node 1 at the start, and again
 * after each `period`.
 */
function firingTimes(machines: Machines, bytes: number, period = 1e3, adaptive = true): number[] {
  const times: number[] = [];
  const protocol: Protocol<Record<string, never>, object, Message> = {
    name: "sender",
    title: "",
    source: "",
    promises: "",
    assumes: "",
    leavesOut: "",
    parameters: {},
    entry: "any",
    always: {},
    sometimes: {},
    boot(context) {
      context.setTimer("timeout", 1, adaptive ? "adaptive" : undefined);
      if (context.self === 0) context.setTimer("send", 0);
      return {};
    },
    ready: () => true,
    request: () => {},
    timers: {
      timeout(_node, context) {
        times[context.self] = context.localTime();
      },
      send(_node, context) {
        context.setTimer("send", period);
        context.persist({});
        context.send(1, { kind: "data" });
      },
    },
    messages: { data: () => {} },
    bytes: () => bytes,
    recordBytes: () => bytes,
  };
  simulateRun(erased(protocol), buildSystem(erased(protocol), { ...machines }), null, {
    seed: 1,
    maxSeconds: 30,
  });
  return times;
}

test("an adaptive timer fires one timeout after a slow transfer ends, and on time at an uninvolved node", () => {
  assert.deepEqual(firingTimes(LINKS, 3e6), [4, 4, 1]);
  assert.deepEqual(firingTimes(LINKS, 3e6, 1e3, false), [1, 1, 1]);
});

test("transfers shorter than an eighth of the timeout do not postpone it", () => {
  assert.deepEqual(firingTimes(LINKS, 120e3, 0.2), [1, 1, 1]);
});

test("endless traffic postpones a timer only to half its length plus four transfers", () => {
  const [time] = firingTimes(LINKS, 500e3, 0.6);
  assert.ok(time > 2.3 && time <= 2.5, `${time} s`);
});

test("disk bandwidth postpones a timer, but a slow fsync or a slow CPU does not", () => {
  const network = networks.lan({ nodes: 3, rtt: 0 });
  assert.deepEqual(firingTimes({ network, disk: disk.fsync(0, { bandwidth: 8e6 }) }, 3e6), [4, 4, 1]);
  assert.deepEqual(firingTimes({ network, disk: disk.fsync(3) }, 3e6), [1, 1, 1]);
  assert.equal(firingTimes({ network, cpu: cpu({ send: 3 }) }, 3e6)[1], 1);
});
