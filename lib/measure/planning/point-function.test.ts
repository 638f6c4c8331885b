/** Errors in a study's user-supplied functions are reported with the point at which they occurred. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { fault } from "../../core/spec/faults.ts";
import { workload } from "../../core/spec/workloads.ts";
import { slow } from "../../slow.fixture.ts";
import { raftSystem, server } from "../../study/study.fixture.ts";
import { type Study, type StudyDefinition, study } from "../../study/study.ts";

type Definition = StudyDefinition<Readonly<Record<string, number>>>;
const poisson = (): ReturnType<typeof workload.poisson> => workload.poisson(100);
const swept = (definition: Partial<Definition>): Study =>
  study({ system: (p) => raftSystem(p.nodes), workload: poisson, ...definition }).sweep({ nodes: [3, 5] });

async function refusalOf(made: Study): Promise<string> {
  let said = "nothing";
  await made.run({ seed: 1, workers: 1, progress: false }).catch((error: unknown) => {
    said = String(error);
  });
  return said;
}

const none = undefined as never;
const thrown = (value: unknown) => (): never => {
  throw value;
};

test("the first error is reported with its point", async () => {
  const cases: readonly (readonly [Study, string])[] = [
    [
      swept({ workload: () => workload.poisson(100, { payload: "100 KB" }) }),
      'UsageError: workload: payload has unknown unit "KB" (known: B, kB, MB, GB, TB, KiB, MiB, GiB, TiB, bit; did you mean kB?) (point {"nodes":3})',
    ],
    [
      swept({ system: () => none }),
      'DomainError: study: system must be a value such as raft({ network }), got undefined; does the function return it? (point {"nodes":3})',
    ],
    [
      swept({ workload: (async () => poisson()) as never }),
      'DomainError: study: workload must be a value such as workload.poisson(100), got a promise (point {"nodes":3})',
    ],
    [
      swept({ system: (p) => (p.nodes > 3 ? (none as { nodes: never }).nodes : raftSystem(3)) }),
      "DomainError: study: system must return a value, but threw TypeError: Cannot read properties of undefined (reading 'nodes') (point {\"nodes\":5})",
    ],
    [
      swept({ system: thrown(undefined) }),
      'DomainError: study: system must return a value, but threw undefined (point {"nodes":3})',
    ],
    [
      swept({}).filter(thrown(new Error("no such place"))),
      'DomainError: study: filter must return a value, but threw no such place (point {"nodes":3})',
    ],
    [
      swept({}).compareWith(
        { id: "own", title: "own", outputs: { commitLatency: none }, evaluate: none ?? (() => none) },
        { tolerance: 0.1, inputs: thrown(new TypeError("x is not a function")) },
      ),
      'DomainError: study: inputs of own must return a value, but threw TypeError: x is not a function (point {"nodes":3})',
    ],
  ];
  for (const [made, message] of cases) assert.equal(await refusalOf(made), message);
});

test("errors for arguments of the wrong type name the argument", async () => {
  const made = swept({});
  const refusals: readonly (readonly [() => unknown, string])[] = [
    [
      () => made.sweep(null as never),
      "study: sweep needs a list of values for each parameter, such as { rate: [100, 200] }, got null",
    ],
    [
      () => made.zip([1] as never),
      "study: zip needs a list of values for each parameter, such as { rate: [100, 200] }, got [1]",
    ],
    [() => made.filter(5 as never), "study: filter needs a function such as (p) => p.rate < 200, got 5"],
    [() => made.run({ seed: 1, signal: 5 as never }), "study: signal must be an AbortSignal, got 5"],
    [() => made.run({ seed: 1, onProgress: 5 as never }), "study: onProgress must be a function, got 5"],
    [
      () => fault.partition({ at: 1 } as never),
      "partition: groups must be lists of nodes such as [[0, 1], [2]], got undefined",
    ],
    [
      () => fault.cut({ at: 1 } as never),
      "cut: links must be pairs of nodes such as [[0, 1]], got undefined",
    ],
  ];
  for (const [call, message] of refusals) await assert.rejects(async () => call(), { message });
});

slow("a study builds a point's system a few times, however many runs the point needs", async () => {
  const callsFor = async (runs: number): Promise<number> => {
    let calls = 0;
    const system = (): ReturnType<typeof server> => {
      calls++;
      return server();
    };
    await study({ system, workload: poisson }).run({
      seed: 1,
      workers: 1,
      progress: false,
      precision: 0.001,
      maxRuns: runs,
      operations: 500,
      warmUp: { rule: "fixed", operations: 100 },
    });
    return calls;
  };
  const few = await callsFor(5);
  assert.ok(few <= 8, `${few} calls`);
  assert.equal(await callsFor(20), few);
});
