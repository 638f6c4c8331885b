import assert from "node:assert/strict";
import { test } from "node:test";
import { near } from "../../models/queueing/checks.fixture.ts";
import type { System } from "../algebra/shorten.ts";
import { solved } from "../algebra/shorten.ts";
import { number, valueAt } from "../algebra/terms.ts";
import { basisFor, formsFor } from "../bases.fixture.ts";
import {
  constant,
  copies,
  kind,
  LEADER,
  load,
  RING,
  role,
  structureFor,
  subjectFor,
  withCpu,
} from "../structures.fixture.ts";
import type { RoleLoad } from "../terms/load.ts";
import { waitInputsOf } from "./wait-inputs.ts";
import { waitTermsOf } from "./wait-terms.ts";

const INPUTS = {
  rate: 0.1,
  nodes: 4,
  cpuSend: 1,
  cpuReceive: 2.5,
  delay: 2,
  fsync: 10,
  payload: 1,
  header: 1,
  bandwidth: 3,
};

/** Returns the waits that share an index. The leader's CPU takes 8 s per request, 3 s of it to send, and its link 2 s. */
function waitsOf(index: string, roles: RoleLoad[] = [LEADER], cores = 1): number[] {
  const { basis, system } = formsFor(
    structureFor({ write: kind(load(...roles)) }, subjectFor(withCpu({ cores }))),
  );
  const { system: all, terms } = waitTermsOf(basis, system);
  const values = solved(all, INPUTS);
  return terms.flatMap((one) => (one.index === index ? Number(valueAt(one.term, values).toFixed(9)) : []));
}

test("each burst of work on a CPU contributes its square, unless cores share it", () => {
  assert.deepEqual([waitsOf("send"), waitsOf("recv"), waitsOf("send", [LEADER], 2)], [[9 / 4], [25 / 4], []]);
});

test("of queues in series, the longest wait counts", () => {
  // The M/D/1 waits are 16 s and 0.25 s, and replies return after a fifth of the CPU's time and the delay.
  assert.deepEqual(
    waitsOf("queue"),
    [16, 1.8 * 16].map((one) => Number(one.toFixed(9))),
  );
  const sender = role("leader", { cpu: { cpuSend: 1 }, egress: copies(9) });
  assert.deepEqual(waitsOf("out", [sender]), [4.5, 9]);
  assert.deepEqual(
    [waitsOf("out"), waitsOf("queue", [role("leader", { cpu: { cpuSend: 1 } })])],
    [[9 / 4, 9 / 4], []],
  );
});

test("an fsync in progress also delays a request by the others that it releases", () => {
  const [, whole, released] = waitsOf("fsync", [{ ...LEADER, syncs: number(2) }]);
  near(whole, 20 / 3);
  near(released, (20 / 3) * 1.4);
});

test("the bursts of nodes that take turns are a wait, unless those nodes are the busiest", () => {
  const relay = { ...role("relay", { cpu: { cpuSend: 2 } }), onDuty: role("", { cpu: { cpuSend: 6 } }).busy };
  near(waitsOf("cpuTurns", [LEADER, relay])[0], (6 * Math.log(1.6)) / (2 * 0.8));
  assert.deepEqual(
    [
      waitsOf("cpuTurns", [relay]),
      waitsOf("cpuTurns", [LEADER, relay], 2),
      waitsOf("linkTurns", [LEADER, relay]),
    ],
    [[], [], []],
  );
});

test("the busiest disk sets the records per fsync, which needs group commit", () => {
  const write = kind(load(role("leader", { cpu: { cpuSend: 1 } }, 1), role("follower", {}, 3)));
  const inputsWith = (groupCommit: boolean): System =>
    waitInputsOf(
      basisFor(
        structureFor(
          { write },
          subjectFor({
            ...RING,
            disk: { fsync: constant(1), bandwidth: null, ...(!groupCommit && { groupCommit }) },
          }),
        ),
      ),
    );
  near(valueAt(inputsWith(true)["syncLoad"], INPUTS), 3);
  assert.deepEqual(Object.keys(inputsWith(false)), ["sendDemand"]);
});
