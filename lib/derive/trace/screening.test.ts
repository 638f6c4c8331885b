import assert from "node:assert/strict";
import { test } from "node:test";
import { mapValues } from "../../core/collections/records.ts";
import { DomainError, LimitError } from "../../core/errors.ts";
import type { NumberParameter } from "../../core/settings/parameters.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { protocolNamed } from "../../protocols/index.ts";
import type { Context } from "../../simulation/protocol.ts";
import { slow } from "../../slow.fixture.ts";
import { LOCAL, scripted } from "../behaviors.fixture.ts";
import { clientsAt, constant, MACHINES, RING, subjectFor } from "../structures.fixture.ts";
import { epochs } from "../topologies.fixture.ts";
import { asShipped, programmed } from "./programs.fixture.ts";
import {
  behaviorAt,
  changesRequests,
  differ,
  fieldOf,
  headerOf,
  isFractional,
  otherValues,
  pace,
  readsRegions,
  sampler,
  screen,
  timesAt,
  typicalPoint,
} from "./screening.ts";
import { ifAllowed, type Subject } from "./subject.ts";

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

test("typical costs fall from the delay to the disk, the link, and the CPU, and a stated cost stays", () => {
  const given = subjectFor();
  const costs = { ...mapValues(given.at.costs, () => 0), delay: 10 };
  const typical = (own: object) =>
    typicalPoint({ ...given, at: { ...given.at, costs: { ...costs, ...own } } }).costs;
  const { fsync, bandwidth, cpuSend, cpuReply, cpuReceive, cpuRequest, cpuExecute } = typical({});
  assert.deepEqual([fsync, cpuReply, cpuRequest, cpuExecute], [7, cpuSend, cpuReceive, 0]);
  const descending = [10, fsync, 1040 * bandwidth, cpuSend, cpuReceive, 0.1];
  assert.ok(
    descending.every((time, i) => i === 0 || time < descending[i - 1]),
    String(descending),
  );
  assert.equal(typical({ fsync: 2 })["fsync"], 2);
});

test("a sample has the CPU time per request, and the work of each node", () => {
  const subject = subjectFor();
  const { latencies, busy, messages, syncs, work } = sampler(subject, subject.at)(subject, subject.at);
  assert.deepEqual([latencies.length, messages, syncs], [24, 24 * 5, 0]);
  near(busy, 6 * 30e-6);
  near(work[1], 24 * (30e-6 + 10.4e-6));
});

test("samples differ in a tenth of a node's work, in most latencies, or in half a message per request", () => {
  const base = { latencies: [0, 0, 0], busy: 0, messages: 100, syncs: 0, work: [100, 50] };
  const changes = (one: object) => differ(base, { ...base, ...one });
  assert.deepEqual(
    [[100, 46], [100, 44], [100, 55.5], [100]].map((work) => changes({ work })),
    [false, true, false, true],
  );
  assert.deepEqual(
    [112, 113, 87].map((messages) => changes({ messages })),
    [false, true, true],
  );
  assert.deepEqual(
    [
      [1, 0, 0],
      [1, 1.2e-12, 0],
      [1, 0.8e-12, 0],
      [Number.NaN, Number.NaN, 1],
    ].map((latencies) => changes({ latencies })),
    [false, true, false, false],
  );
});

const COUNT: NumberParameter = { dimension: "one", integer: true, meaning: "a count" };
const REAL: NumberParameter = { dimension: "one", meaning: "a number" };

test("a setting is fractional if it need not be whole, and either is not or has a maximum of 1", () => {
  assert.deepEqual(
    [
      isFractional(0.5, REAL),
      isFractional(1, { ...REAL, max: 1 }),
      isFractional(1, { ...REAL, max: 2 }),
      isFractional(1, { ...COUNT, max: 1 }),
    ],
    [true, true, false, false],
  );
});

function triedValues(value: number, parameter: NumberParameter, isUserDefined = true): string {
  const given = isUserDefined ? subjectFor() : asShipped(subjectFor());
  const protocol = { ...given.protocol, parameters: { quorum: parameter } };
  return otherValues({ ...given, protocol, given: { quorum: value } }, "quorum", value, parameter).join(" ");
}

test("a user's count is tried at its neighbors and at distant values, and a fraction at multiples", () => {
  assert.deepEqual(
    [0, 1, 2, 100].map((value) => triedValues(value, COUNT)),
    ["1", "2", "3 1 2", "101 99 2 125"],
  );
  assert.deepEqual(
    [0.5, 0].map((value) => triedValues(value, { ...REAL, max: 1 })),
    ["0.125 0.625 1", ""],
  );
  assert.equal(triedValues(3, { ...REAL, dimension: "time" }), "");
});

test("a shipped protocol's count is tried at its neighbors only from 2 to 64", () => {
  const shipped = protocolNamed("raft").parameters["quorum"] as NumberParameter;
  assert.deepEqual(
    [1, 2, 64, 65].map((value) => triedValues(value, shipped)),
    ["", "3 1", "65 63", ""],
  );
  assert.deepEqual([triedValues(1, COUNT, false), triedValues(2, REAL, false)], ["2", ""]);
});

test("a time is a cost if a quarter more of it moves the latency by 1/400 of it, or the load by 1/40", () => {
  const isCost = (compute: (i: number, effort: number) => number) => {
    const subject = subjectFor(
      scripted((i, _, { effort }) => ({ compute: compute(i, effort) }), { effort: 1e-4 }),
    );
    const sample = sampler(subject, subject.at);
    return timesAt(subject, subject.at, sample, sample(subject, subject.at)).includes("effort");
  };
  assert.deepEqual(
    [90, 110].map((divisor) => isCost((_, effort) => effort / divisor)),
    [true, false],
  );
  assert.deepEqual(
    [8, 12].map((period) => isCost((i, effort) => (i % period === 0 ? effort : 0))),
    [true, false],
  );
});

test("a field divides what messages have besides a header, apart from whole headers and fragments", () => {
  const fieldFor = (size: (nodes: number, payload: number) => number) => {
    const subject = subjectFor(
      programmed({
        request: (_node, operation, context) =>
          context.send(1, { kind: "ping", operation, size: size(context.nodes, operation.bytes) }),
      }),
    );
    return fieldOf(subject, subject.at, 0.01);
  };
  assert.deepEqual([fieldFor((_, payload) => payload + 72), fieldFor((nodes) => 40 + 3 * nodes)], [32, 3]);
  // The default field has 8 bytes.
  assert.deepEqual(
    [30, 120, 1023, 1025].map((size) => fieldFor(() => size)),
    [8, 8, 983, 8],
  );
});

test("a protocol reads regions if they change its messages or its latency, also in a larger cluster only", () => {
  const reads = (act: (context: Context<object, never>, isApart: boolean) => void, placement = [0, 1, 0]) => {
    const link = constant(1e-3);
    const network = {
      ...MACHINES.network,
      sites: ["a", "b"],
      placement,
      oneWay: [
        [link, link],
        [link, link],
      ],
    };
    const system = programmed(
      {
        request(_node, operation, context) {
          act(context as never, context.regionOf(0) !== context.regionOf(1));
          context.reply(operation, operation.id);
        },
      },
      { network },
    );
    const subject = subjectFor(system);
    return readsRegions(subject, subject.at);
  };
  const slowerFrom =
    (nodes: number, seconds = 1e-3): Parameters<typeof reads>[0] =>
    (context, isApart) =>
      context.compute(isApart && context.nodes >= nodes ? seconds : 0);
  assert.deepEqual(
    [reads(slowerFrom(3)), reads(slowerFrom(8)), reads(slowerFrom(9)), reads(slowerFrom(3), [0, 0, 0])],
    [true, true, false, false],
  );
  // The latency is 30 µs.
  assert.deepEqual([reads(slowerFrom(3, 40e-12)), reads(slowerFrom(3, 20e-12))], [true, false]);
});

test("a value that needs a larger cluster is compared there, but only in a user's protocol", () => {
  const changes = (matters: boolean, value: number, isUserDefined = true) => {
    const given = subjectFor(
      scripted((_i, _operation, { width }) => ({ notices: matters ? width : 1 }), { width: 3 }),
    );
    const check: Subject["protocol"]["check"] = ({ width }, nodes) => {
      if (Number(width) >= nodes) throw new Error("too few nodes");
    };
    const own = { ...given, protocol: { ...given.protocol, check } };
    const subject = isUserDefined ? own : asShipped(own);
    const sample = sampler(subject, subject.at);
    return changesRequests(subject, subject.at, sample, sample(subject, subject.at), "width", value);
  };
  assert.deepEqual([changes(true, 4), changes(false, 4)], [true, false]);
  assert.deepEqual(
    [changes(true, 7), changes(false, 7), changes(true, 7, false), changes(true, 500)],
    [true, false, false, false],
  );
});

test("requests are timed if a thousandth of their latency does not shrink with the costs", () => {
  const behavior = (compute: number) => {
    const subject = subjectFor(scripted(() => ({ compute })));
    return behaviorAt(subject, subject.at);
  };
  assert.deepEqual([behavior(25e-9), behavior(35e-9)], ["same", "timed"]);
});

test("requests are mixed if more than three of them differ, apart from the first two", () => {
  const behavior = (last: number) => {
    const subject = subjectFor(scripted((i) => ({ trips: i <= last ? 0 : 1 })));
    return behaviorAt(subject, subject.at);
  };
  assert.deepEqual([behavior(5), behavior(6)], ["same", "mixed"]);
});

test("a setting that changes only rare writes is a variable", () => {
  const system = scripted((_, { kind }, { width }) => ({ trips: kind === "write" ? width : 0 }), {
    width: 2,
  });
  assert.deepEqual(screen(subjectFor(system, { reads: 0.999 })).variables, ["width"]);
});

test("the fsync is a cost if writes persist, however rare they are", () => {
  const system = programmed({
    request(_node, operation, context) {
      if (operation.kind === "write") context.persist(operation);
      context.reply(operation, operation.id);
    },
  });
  const { costs } = screen(subjectFor(system, { reads: 0.9999 })).subject;
  assert.equal(costs[1].name, "fsync");
});
