/** Tests table settings that come from files, the notes on input files, and the limits on input sizes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LIMITS } from "../core/limits.ts";
import { measuredNotes } from "../core/spec/file-notes.ts";
import { formatsOf, sampleFiles } from "../input/sample-files.fixture.ts";
import { rejectLongFile, wholeText } from "../input/text-source.ts";
import { rejectTimerFlood } from "../measure/planning/timer-flood.ts";
import { idleSettings } from "../protocols/idle-settings.ts";
import { protocolIndex } from "../protocols/index.ts";
import { study } from "../study/study.ts";
import type { SimulateInput } from "./input.ts";
import { scenario } from "./scenario.ts";
import { readSystem } from "./systems.ts";

const write = sampleFiles();
const read = (name: string, ...settings: string[]): SimulateInput => readSystem("simulate", name, settings);
const trace = (content: string | Uint8Array, name?: string): SimulateInput =>
  read("llm-serving", `requests=${write(content, name)}`);

const REQUESTS = [
  { prompt: 374, answer: 44 },
  { prompt: 396, answer: 109 },
];

test("LLM requests are read from CSV and JSON Lines, under the column names of published traces", () => {
  const lines = REQUESTS.map(({ prompt, answer }) =>
    JSON.stringify({
      timestamp: 0,
      prompt: "Hello",
      input_length: prompt,
      output_length: answer,
      hash_ids: [0, 1],
    }),
  );
  const files = {
    ...formatsOf("prompt,answer\n374,44\n396,109\n"),
    Azure:
      "TIMESTAMP,ContextTokens,GeneratedTokens\n2023-11-16 18:15:46.68,374,44\n2023-11-16 18:15:50.99,396,109\n",
    Vidur: "arrived_at,num_decode_tokens,num_prefill_tokens\n0.0,44.0,374\n4.3,109.0,396\n",
    lines: lines.join("\n"),
    list: JSON.stringify(REQUESTS),
  };
  for (const [name, content] of Object.entries(files))
    assert.deepEqual(trace(content).system.settings.requests, REQUESTS, name);
  assert.deepEqual(trace(lines[0], "one.jsonl").system.settings.requests, [REQUESTS[0]]);
  const failed = trace("Request tokens,Response tokens\n374,44\n12,0\n396,109\n");
  assert.deepEqual(failed.system.settings.requests, REQUESTS);
  for (const notes of [failed.notes, measuredNotes([failed])])
    assert.match(notes.join("\n"), /1 of 3 rows left out, because they have a length of 0/);
});

test("other table settings are read from CSV", () => {
  const file = read("job-scheduler", `stages=${write("Tasks,Duration,After\n8,10 s,\n2,1 s,1\n")}`);
  const inline = read(
    "job-scheduler",
    'stages=[{"tasks":8,"duration":"10 s"},{"tasks":2,"duration":"1 s","after":[1]}]',
  );
  assert.deepEqual(file.system.settings.stages, inline.system.settings.stages);
});

test("a missing value is rejected with its row and field", () => {
  assert.throws(
    () => trace('[{"prompt":4,"answer":2},\n{"prompt":null,"answer":2}]'),
    /:2: column "prompt" of row 2 must be a number, got none/,
  );
  assert.throws(
    () => trace("prompt,answer\n4,2\n5,\n"),
    /:3: column "answer" of row 2 must be a number, got none/,
  );
  assert.throws(
    () => trace("prompt,total\n4,2\n"),
    /must have a column named answer or output_tokens, got "prompt", "total"/,
  );
  assert.throws(
    () => read("llm-serving", 'requests=[{"answer":2}]'),
    /requests\[0\].prompt must have a value, got none/,
  );
  assert.throws(
    () => read("job-scheduler", 'stages=[{"tasks":null}]'),
    /stages\[0\].tasks must have a value, got null/,
  );
});

test("a request that exceeds the KV cache is rejected, and random truncation is reported", () => {
  for (const given of ['requests=[{"prompt":30000,"answer":500}]', "prompt=30300"])
    assert.throws(
      () => read("llm-serving", "kvCacheTokens=8000", given),
      /kvCacheTokens must be >= 30500 .* got 8000/,
    );
  // An exponential prompt with mean 1000 exceeds 3000 tokens with probability e^-3.
  const { system, workload } = read(
    "llm-serving",
    "kvCacheTokens=3100",
    "prompt=exponential(mean=1000)",
    "answer=100",
  );
  assert.match(idleSettings(system, workload)[0].message, /about 5% of requests exceed kvCacheTokens/);
});

test("the notes on a schedule reach the user and the result", async () => {
  const schedule = write("minute,rps\n0,1\n1,1\n2,1\n9,1\n");
  const day = await study(scenario("station", { schedule })).day({ seed: 1, workers: 1, progress: false });
  assert.match(day.assumptions.join("\n"), /gap of 6 min after line 4/);
  const { notes } = read("balancer", `schedule=${schedule}`);
  assert.match(notes.join("\n"), /column "rps" read as requests per second\n.*gap of 6 min after line 4/);
});

test("the number of nodes is limited by the kind of protocol", () => {
  assert.throws(() => read("zab", "nodes=100000"), { message: /^zab: nodes must be <= 20000, got 100000;/ });
  assert.throws(
    () => read("services", 'services={"db":{"store":"multi-paxos","servers":50000}}'),
    /nodes must be <= 20000/,
  );
  assert.throws(() => read("multi-raft", "groups=1000000"), /groups, partitions, or slots must be <= 100000/);
  assert.throws(() => read("gossip", "fanout=1000000"), /fanout must be an integer >= 1 and <= 100000,/);
  const largest = [...protocolIndex.values()].flatMap(({ name, nodeLimit }) => (nodeLimit ? [] : name));
  assert.deepEqual(largest, ["station", "balancer", "monitoring", "gossip", "rumour-mongering"]);
});

test("call graphs and jobs are limited", () => {
  const graph = (depth: number, width: number): string => {
    const steps = (i: number): object[] =>
      i === depth - 1 ? [{ work: "1 ms" }] : new Array(width).fill({ call: `s${i + 1}` });
    const services = Array.from({ length: depth }, (_, i) => [`s${i}`, { steps: steps(i) }]);
    return `services=${write(JSON.stringify(Object.fromEntries(services)), "services.json")}`;
  };
  assert.throws(() => read("services", graph(13, 10)), /must cause <= 100000 calls, got about 1e\+12/);
  assert.throws(
    () => read("services", graph(LIMITS.callDepth + 1, 1)),
    /chain of calls must have <= 200 services/,
  );
  assert.equal(read("services", graph(LIMITS.callDepth, 1)).system.network.placement.length, 201);
  assert.throws(
    () => read("job-scheduler", 'stages=[{"tasks":1000000},{"tasks":1}]'),
    /<= 1000000 tasks in total/,
  );
});

test("deep JSON and long tables are rejected by every reader", () => {
  const deep = write(`${"[".repeat(200_000)}${"]".repeat(200_000)}`, "deep.json");
  const message = `${deep}: JSON must be nested <= 100 levels deep, got more`;
  for (const key of ["schedule", "replay", "rtt", "requests"])
    assert.throws(() => read("llm-serving", `${key}=${deep}`), { message }, key);
  assert.throws(() => read("services", `services=${deep}`), { message });
  assert.throws(() => read("llm-serving", `requests=${"[".repeat(500)}`), /requests: JSON must be nested/);
  const list = write(`[${"1,".repeat(LIMITS.tableRows + 2000)}1]`, "long.json");
  assert.throws(() => read("llm-serving", `requests=${list}`), /table must have <= 2000000 rows/);
  assert.throws(
    () => read("raft", `schedule=${write("1,".repeat(600_000))}`),
    /line must have <= 1000000 characters/,
  );
  const long = write(`prompt,answer\n${"1,1\n".repeat(LIMITS.tableRows + 2000)}`);
  for (const key of ["schedule", "requests"])
    assert.throws(() => read("llm-serving", `${key}=${long}`), /table must have <= 2000000 rows/, key);
});

test("rows are counted exactly before a table is parsed", () => {
  const check = (text: string): void => rejectLongFile(wholeText("file", text), 2);
  for (const text of ["# note\na,b\r\n1,2\r\n\r\n3,4\r\n", "1\n2\n", '{"a":[1,2],"b":[1,2]}']) check(text);
  for (const text of ["a,b\n1,2\n3,4\n5,6", "1\n2\n3\n", "[1,2,3]", '{"a":[1,2,3]}', '{"a":1}\n'.repeat(3)])
    assert.throws(() => check(text), /must have <= 2 rows/, text);
  assert.throws(() => read("vllm", "servers=200000"), /nodes must be <= 100000/);
});

test("timers that would flood a run are rejected, but a short service time is not", async () => {
  const scrapes = scenario("prometheus", { scrape_interval: "1us", scrape_timeout: "1us" });
  await assert.rejects(
    study(scrapes).run({ seed: 1, maxEvents: 1000 }),
    /timers must cause <= 1e\+9 events in a run, got about \d\.\de\+11 .* increase scrapeInterval/,
  );
  assert.throws(
    () => rejectTimerFlood(read("raft", "heartbeatInterval=1us").system, 6000),
    /increase heartbeat/,
  );
  rejectTimerFlood(read("raft").system, 6000);
  rejectTimerFlood(read("balancer", "serviceTime=1ns").system, 1e6);
});
