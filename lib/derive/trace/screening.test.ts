import assert from "node:assert/strict";
import { test } from "node:test";
import { DomainError, LimitError } from "../../core/errors.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { slow } from "../../slow.fixture.ts";
import { LOCAL, scripted } from "../behaviors.fixture.ts";
import { clientsAt, constant, MACHINES, RING, subjectFor } from "../structures.fixture.ts";
import { epochs } from "../topologies.fixture.ts";
import { headerOf, pace, screen } from "./screening.ts";
import { ifAllowed } from "./subject.ts";

const screened = (...given: Parameters<typeof scripted>) => screen(subjectFor(scripted(...given)));

test("a rejected setting gives null, but a bug is passed on", () => {
  for (const error of [new Error("no"), new DomainError("no"), new LimitError("no")])
    assert.equal(
      ifAllowed(() => assert.fail(error)),
      null,
    );
  assert.throws(() => ifAllowed(() => assert.fail(new TypeError("a bug"))), TypeError);
});

test("a ring's requests are all alike, and its header and messages are measured", () => {
  const { subject, behavior, latency, messages, dependsOnKeys, hasRareWork, spacing } = screen({
    ...subjectFor(RING, { keys: 9 }),
    header: 64,
  });
  assert.deepEqual(
    [behavior, messages, subject.header, dependsOnKeys, hasRareWork],
    ["same", 5, 40, false, false],
  );
  assert.deepEqual(
    subject.costs.map(({ name }) => name),
    ["delay", "bandwidth", "cpuSend", "cpuReceive"],
  );
  near(latency, 5 * 1.0104e-3 + 6 * 30e-6);
  near(spacing, 2 + 2 * Math.sqrt(5));
});

test("costs of zero get typical values below the delay", () => {
  const { typical, subject } = screen(
    subjectFor({
      ...LOCAL,
      network: { ...LOCAL.network, oneWay: [[constant(0)]], egress: null },
      cpu: { ...LOCAL.cpu, send: constant(0), receive: constant(0) },
    }),
  );
  const { delay, fsync, cpuSend, cpuReceive, bandwidth, cpuPerByte } = typical.costs;
  assert.deepEqual([delay, cpuPerByte, subject.header], [250e-6, 0, 40]);
  for (const time of [fsync, cpuSend, cpuReceive, 1040 * bandwidth])
    assert.ok(time > delay / 100 && time < delay);
});

slow("timers, varying paths, and rare work are told apart", () => {
  assert.equal(screen(subjectFor(epochs(MACHINES))).behavior, "timed");
  const every = (period: number, rare: object) => {
    const { behavior, hasRareWork } = screened((i) => ({ trips: 1, ...(i % period === 0 && rare) }));
    return [behavior, hasRareWork];
  };
  assert.deepEqual(every(6, { trips: 0 }), ["mixed", false]);
  assert.deepEqual(every(7, { trips: 0 }), ["mixed", true]);
  assert.deepEqual(every(50, { notices: 1 }), ["same", true]);
});

test("requests of equal latency are mixed if clients or keys spread their load", () => {
  assert.equal(screen(subjectFor(LOCAL, clientsAt("leader", "lan"))).behavior, "mixed");
  const keyed = scripted((_, { key }) => ({ trips: 1, notices: key < 2 ? 0 : 1 }));
  for (const [keys, expected] of [
    [1, "same"],
    [2, "mixed"],
  ] as const) {
    const { behavior, dependsOnKeys } = screen(subjectFor(keyed, { keys }));
    assert.deepEqual([behavior, dependsOnKeys], [expected, true]);
  }
});

slow("a time setting becomes a cost if it changes the latency or the load", () => {
  const costs = (compute: (i: number, effort: number) => number) =>
    screened((i, _, { effort }) => ({ compute: compute(i, effort) }), { effort: 1e-4 })
      .subject.costs.slice(4)
      .map(({ name }) => name);
  assert.deepEqual(
    costs(() => 0),
    [],
  );
  assert.deepEqual(
    costs((_, effort) => effort / 90),
    ["effort"],
  );
  assert.deepEqual(
    costs((_, effort) => effort / 110),
    ["handlerTime"],
  );
  assert.deepEqual(
    costs((i, effort) => (i % 8 === 0 ? effort : 0)),
    ["effort"],
  );
  assert.deepEqual(
    costs((i, effort) => (i % 12 === 0 ? effort : 0)),
    ["handlerTime"],
  );
});

test("fixed handler time is kept apart from the time of a setting", () => {
  const { subject, behavior } = screened((i, _, { effort }) => ({ compute: i % 3 === 0 ? 3e-4 : effort }), {
    effort: 1e-4,
  });
  const { name, value, only } = subject.handler ?? {};
  assert.deepEqual(
    [name, value, only?.(subject, subject.at), behavior],
    ["handlerTime", 3e-4, new Set([3e-4]), "mixed"],
  );
});

slow("an integer of any size becomes a variable if it changes the latency or the messages", () => {
  const variables = (stated: number, field: string) =>
    screened((_i, _operation, { width }) => ({ trips: 1, [field]: width < stated ? 0 : 1 }), {
      width: stated,
    }).variables.length;
  assert.deepEqual(
    [1, 2, 64, 65].map((width) => variables(width, "notices")),
    [0, 1, 1, 1],
  );
  assert.deepEqual([variables(3, "trips"), variables(3, "nothing")], [1, 0]);
});

test("a protocol pauses if some requests take over 100 delays, and five times as long as lone ones", () => {
  const paced = (usual: number, slow: number) => {
    const subject = subjectFor(scripted((i) => ({ compute: i === 4 ? slow : usual })));
    const { latency, spacing } = pace(subject, subject.at);
    return [Math.round(1000 * latency), spacing < 1];
  };
  assert.deepEqual(
    [paced(0, 0), paced(0, 0.098), paced(0, 0.102), paced(0.039, 0.2), paced(0.041, 0.2)],
    [
      [1, false],
      [98, false],
      [51, true],
      [100, true],
      [200, false],
    ],
  );
});

test("the header is the smallest positive fixed size of a message between nodes, unless a setting states it", () => {
  const given = subjectFor(scripted(() => ({ trips: 2 })));
  const bytes = (message: object) =>
    "left" in message ? [900, 0, 2 ** 14 + 700, 800][Number(message.left)] : 0;
  const subject = { ...given, protocol: { ...given.protocol, bytes } };
  assert.equal(headerOf(subject, subject.at), 700);
  assert.equal(
    headerOf({ ...subject, system: { ...subject.system, settings: { headerBytes: 40 } } }, subject.at),
    40,
  );
});

test("a small difference between requests makes them mixed", () => {
  assert.equal(screened((i) => ({ trips: 1, compute: i % 3 === 0 ? 1e-7 : 0 })).behavior, "mixed");
});

test("a setting that the protocol derives is no variable", () => {
  const subject = subjectFor(scripted((_i, _operation, { width }) => ({ trips: width }), { width: 3 }));
  assert.deepEqual(screen({ ...subject, given: { ...subject.given, width: 0 } }).variables, []);
});
