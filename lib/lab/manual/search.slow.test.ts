/** Tests that the manual's search answers questions in full sentences. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { allSections } from "./articles.ts";
import { ManualSearch } from "./search.ts";

const search = new ManualSearch(allSections());
const pathsFor = (query: string): string[] => search.find(query, 3).map(({ section }) => section.path);

/** Each question, with the pages that answer it. */
const QUESTIONS: Readonly<Record<string, RegExp>> = {
  "How can I install Protolab with pnpm?": /^start\/install/,
  "What does the verdict undecided mean?": /glossary|guides\/compare|reference\/verdicts/,
  "How do I put my nodes in different regions?": /guides\/networks|guides\/sizing.*(?:region|place)/,
  "Can I run a sweep on a Slurm cluster?": /many-machines/,
  "How do I find the maximum throughput of a system?": /guides\/sweeps|methods.*capacity/,
  "How can I simulate a network partition?": /guides\/faults|options.*fault/,
  "How do I save a chart as a PDF for my paper?": /guides\/(?:charts|paper)|chart-options/,
  "Why are my confidence intervals so wide?": /guides\/precision/,
  "How do I write my own protocol?": /your-own-protocol|tutorial.*protocol/,
  "How do I check that my protocol is linearizable?": /guides\/correctness/,
  "How many servers do I need to meet a latency target?": /guides\/sizing|how-many-servers/,
  "Can I compare the simulation with my own measurements?": /your-own-data/,
  "How do I get the same results twice?": /guides\/precision/,
  "Is there a way to use the notebooks in VS Code?": /guides\/notebooks\.html$|notebooks.*kernels/,
  "How do I add packet loss to the network?": /guides\/networks/,
  "What should I do when a point is unstable?": /guides\/results/,
  "How do I resume a sweep that was interrupted?": /guides\/precision|many-machines/,
  "How can I publish my notebook as a website?": /notebooks.*(?:publish|sites)/,
  "Where can I see which resource is the bottleneck?": /guides\/results/,
  "How do I get a formula derived automatically?": /guides\/compare|closed-forms|reference\/derive/,
};

test("at least four of five questions have their answer among the first three hits", (t) => {
  const missed = Object.entries(QUESTIONS).flatMap(([question, answer]) =>
    pathsFor(question).some((path) => answer.test(path)) ? [] : `${question} ${pathsFor(question)}`,
  );
  t.diagnostic(`missed: ${missed.join("\n")}`);
  assert.ok(missed.length <= 4, missed.join("\n"));
});

test("a question has the hits of its keywords", () => {
  for (const [question, keywords, answer] of [
    ["How do I cite Protolab?", "cite ", /paper.*cite/],
    ["How do I export a CSV?", "export csv ", /guides\/paper/],
    ["How do I crash the leader?", "crash leader ", /guides\/faults/],
  ] as const) {
    assert.deepEqual(pathsFor(question), pathsFor(keywords));
    assert.match(pathsFor(question).join(" "), answer);
  }
});

test("a rare word outweighs a title's common one, and a synonym finds a section", () => {
  assert.match(pathsFor("How do I load the results into pandas?").join(" "), /results.html#get-the-numbers/);
  assert.match(pathsFor("Can I continue an aborted study?").join(" "), /precision.html#resume/);
});

test("the prose of a lesson is searchable", () => {
  const lesson = allSections().filter(({ path }) => path.startsWith("notebooks/start-here"));
  const [longest] = lesson.sort((a, b) => b.text.length - a.text.length);
  assert.ok(lesson.length > 2);
  assert.equal(pathsFor(longest.text)[0], longest.path);
});

test("a lesson's list of sources does not come before the sections that explain a subject", () => {
  for (const query of [
    "What is the tail at scale?",
    "Where is the Raft paper's election explained?",
    "queueing theory",
    "How does the Dynamo quorum work?",
  ])
    assert.doesNotMatch(pathsFor(query).join(" "), /notebooks\S*sources/, query);
});
