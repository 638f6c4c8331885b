import assert from "node:assert/strict";
import { test } from "node:test";
import { scenario, study } from "../../index.ts";
import { near } from "../../models/queueing/checks.fixture.ts";
import { costly, slow } from "../../slow.fixture.ts";
import { solved } from "../algebra/shorten.ts";
import { symbol, type Values, valueAt } from "../algebra/terms.ts";
import { batchingFor } from "../bases.fixture.ts";
import { rounds } from "../behaviors.fixture.ts";
import { MACHINES, screenedFor, subjectFor } from "../structures.fixture.ts";
import type { Cost } from "../trace/costs.ts";
import type { Screened } from "../trace/screening.ts";
import { screen } from "../trace/screening.ts";
import { subjectOf } from "../trace/subject.ts";
import { type Batching, batchForms, batchingOf, forCounting, withoutLimit } from "./batching.ts";
import { lingering } from "./small-protocols.fixture.ts";

/** Returns the size and the wait of each form, at 1,000 requests per second and rounds of 3 ms. */
function formsAt(batching: Partial<Batching>, inputs: Values): { sizes: number[]; waits: number[] } {
  const values = solved({}, { rate: 1000, round: 0.003, linger: 0.004, ...inputs });
  const forms = batchForms(batchingFor(batching), symbol("rate"), [symbol("round")]);
  const sizes = forms.map(({ size }) => valueAt(size, values));
  return { sizes, waits: forms.map(({ wait }, i) => valueAt(wait, { ...values, batchRequests: sizes[i] })) };
}

test("without a timer, a batch holds the requests of one round, up to its limit, and adds no wait", () => {
  const { sizes, waits } = formsAt({ limit: "batch" }, { keepUp: 0.5, batch: 3.5 });
  assert.deepEqual(sizes, [1, 0.5 + Math.exp(-0.5), 1.5, 3, 3 + Math.exp(-3), 3.5]);
  assert.deepEqual(waits, [0, 0, 0, 0, 0, 0]);
});

test("a timer gathers 1 + λT requests, of which the first waits T and the others T/2", () => {
  const { sizes, waits } = formsAt({ timer: "linger" }, { keepUp: 6 });
  assert.deepEqual(sizes, [5, 6, 8, Math.sqrt(5 ** 2 + 6 ** 2)]);
  near(waits[0], (0.004 + 4 * 0.002) / 5);
});

test("a batch of two that fills early makes its first request wait for one arrival", () => {
  const { sizes, waits } = formsAt({ timer: "linger", limit: "batch" }, { keepUp: 0, batch: 2 });
  near(sizes[0], 2);
  near(waits[0], 0.001 / 2);
  // Exactly, the second request comes in time with probability 1 − e^(−λT).
  const fills = 1 - Math.exp(-4);
  near(sizes[1], 1 + fills);
  near(waits[1], (0.001 * fills) / (1 + fills));
});

test("the limit of a batch is found by its effect, and is lifted no further than its range allows", () => {
  const subject = subjectFor(rounds({ ...MACHINES, batch: 8 }));
  assert.deepEqual(batchingOf(screenedFor(subject)), batchingFor({ limit: "batch" }));
  assert.equal(withoutLimit(subject, { limit: "batch" }).given["batch"], 4096);
  assert.equal(withoutLimit(subject, { limit: undefined }), subject);
  assert.equal(batchingOf(screenedFor(subject, { behavior: "timed" })), null);
  assert.equal(batchingOf(screenedFor()), null);
});

slow("a batching timer is found by its effect, and holds reads only if they pass through the log", () => {
  const found = (settings: Record<string, string | number>): Batching | null => {
    const one = study(scenario("raft", { nodes: 3, batchMax: 8, batchDelay: "1 ms", ...settings }));
    const subject = subjectFor(one.systemAt({}), { reads: one.workloadAt({}).reads });
    const timer = { name: "batchDelay", setting: "batchDelay" } as Cost;
    const at = { ...subject.at, costs: { ...subject.at.costs, batchDelay: 0.001 } };
    return batchingOf(screenedFor({ ...subject, at, costs: [...subject.costs, timer] }));
  };
  const ofWrites = batchingFor({ limit: "batchMax", timer: "batchDelay" });
  assert.deepEqual(found({}), ofWrites);
  assert.deepEqual(found({ readShare: 0.5, reads: "log" }), { ...ofWrites, hasReads: true });
});

test("bytes limit a batch to the requests that fill it", () => {
  const inputs = { keepUp: 0, size: 2500, payload: 1000, batch: 2 };
  const { sizes, waits } = formsAt({ timer: "linger", fullAt: "size" }, inputs);
  assert.deepEqual([sizes[0], waits[0]], [3, 0.001]);
  assert.equal(formsAt({ timer: "linger", fullAt: "size", limit: "batch" }, inputs).sizes[0], 2);
});

costly(
  "a producer's batch ends at its bytes, and its limit of requests in flight is no limit of a batch",
  () => {
    for (const payload of ["1 kB", "5 kB"]) {
      const one = study(scenario("kafka", { payload }));
      const subject = subjectOf(one.systemAt({}), one.workloadAt({}), { seed: 1, pause: async () => {} });
      assert.deepEqual(batchingOf(screen(subject)), batchingFor({ timer: "linger", fullAt: "batchSize" }));
    }
  },
);

function lingeringWith(settings: object, reads = 0): Screened {
  const subject = subjectFor(lingering({ ...MACHINES, ...settings }), { reads });
  const costs = [
    ...subject.costs.filter(({ name }) => name.startsWith("cpu") || name === "delay"),
    { name: "linger", setting: "linger", perByte: false },
  ];
  return screenedFor({
    ...subject,
    costs,
    at: { ...subject.at, costs: { ...subject.at.costs, bandwidth: 0, linger: 0.001 } },
  });
}

test("a timer and its limit are found by their effects", () => {
  assert.deepEqual(batchingOf(lingeringWith({})), batchingFor({ limit: "batch", timer: "linger" }));
  assert.equal(batchingOf({ ...lingeringWith({}), hasRareWork: true }), null);
});

test("reads wait for the timer only if they join its batches", () => {
  assert.deepEqual(
    [false, true].map((holdsReads) => batchingOf(lingeringWith({ holdsReads }, 0.1))?.hasReads),
    [false, true],
  );
});

test("the bytes that fill a batch are found beside its limit of requests", () => {
  assert.deepEqual(
    batchingOf(lingeringWith({ fullAt: 6000 })),
    batchingFor({ limit: "batch", timer: "linger", fullAt: "fullAt" }),
  );
});

test("counting lifts both limits as far as their ranges allow, and notes the timer", () => {
  const counted = forCounting(
    lingeringWith({}),
    batchingFor({ limit: "batch", timer: "linger", fullAt: "fullAt" }),
  );
  const { batch, fullAt } = counted.subject.system.settings;
  assert.deepEqual(
    [batch, fullAt, counted.hasBatchTimer, forCounting(screenedFor(), null).hasBatchTimer],
    [500, 64 * 2 ** 20, true, false],
  );
});
