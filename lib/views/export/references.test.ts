/** Every citation in a model, protocol, or table resolves to the intended BibTeX entry. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { publishedNames, publishedTable } from "../../input/published-table.ts";
import { modelIndex } from "../../models/index.ts";
import { protocolIndex } from "../../protocols/index.ts";
import { slow } from "../../slow.fixture.ts";
import { bibtex, worksIn } from "./references.ts";

const keysIn = (text: string): string[] =>
  [...text.matchAll(/^@\w+\{([^,\n]+),/gm)].map(([, key]) => key).filter((key) => key !== "protolab");
const keysOf = (text: string): string[] => keysIn(worksIn(text).join("\n"));

test("surnames and a year identify exactly one work", () => {
  assert.deepEqual(keysOf("Ongaro 2014, §10.2"), ["ongaro2014"]);
  assert.deepEqual(keysOf("Ongaro, Ousterhout 2014, §7"), ["ongaro2014raft"]);
  assert.deepEqual(keysOf("Gray, Lamport 2006, §3"), ["gray2006"]);
  assert.deepEqual(keysOf("Lamport, Fast Paxos, Distributed Computing 19(2), 2006"), ["lamport2006"]);
  assert.deepEqual(keysOf("Takács 1962, ch. 3"), ["takacs1962"]);
  assert.deepEqual(keysOf("Young CACM 1974, Daly FGCS 2006"), ["young1974", "daly2006"]);
  assert.deepEqual(keysOf("Dadgar, Phillips, Currey arXiv 1707.00788 Table V"), []);
});

test("every citation with a year has an entry", () => {
  const cited = [
    ...[...modelIndex.values()].flatMap(({ id, cites }) => cites.map((text) => [id, text])),
    ...[...protocolIndex.values()].flatMap(({ name, source }) =>
      source.split("; ").map((text) => [name, text]),
    ),
  ];
  // RFCs are cited without authors.
  const lacking = cited.filter(
    ([, text]) => /\b(19|20)\d\d\b/.test(text) && !/^RFC/.test(text) && keysOf(text).length === 0,
  );
  assert.deepEqual(lacking, []);
  assert.ok(cited.length > 250);
});

test("each entry appears once, after comments that list each name's citations", () => {
  const text = bibtex(["mmc", "mm1", "raft", "queue_erlang_c"]);
  const keys = keysIn(text);
  assert.equal(new Set(keys).size, keys.length);
  assert.ok(keys.includes("ongaro2014raft") && keys.includes("kleinrock1975"));
  assert.match(text, /^% mmc: Erlang 1917; Kleinrock 1975, §3\.5; /);
  assert.throws(
    () => bibtex(["raftt"]),
    /cite: unknown model, protocol, or table "raftt".*did you mean raft/,
  );
  assert.match(bibtex([]), /^@misc\{protolab,[^@]*\}$/);
});

slow("every published table that cites a paper has an entry for it", () => {
  const tables = publishedNames().map(publishedTable);
  const papers = tables.filter(({ source }) =>
    /^[A-Z][\w-]+(, [A-Z]| et al| &).*\b(19|20)\d\d\b/.test(source),
  );
  const lacking = papers.filter(({ source }) => keysOf(source).length === 0).map(({ name }) => name);
  assert.deepEqual(lacking, []);
  assert.ok(papers.length > 25);
});

const everything = (): string => bibtex([...modelIndex.keys(), ...protocolIndex.keys(), ...publishedNames()]);

slow("only an entry contains @, because BibTeX has no comments", () => {
  assert.match(bibtex(["llm_vllm_requests"]), /^% .*LLMServingSim at 5daddb2/);
  assert.deepEqual(everything().match(/^%.*@.*/gm), null);
});

slow("every entry has the fields that BibTeX requires for its type", () => {
  const required: Readonly<Record<string, readonly string[]>> = {
    article: ["journal"],
    book: ["publisher"],
    incollection: ["booktitle", "publisher"],
    inproceedings: ["booktitle"],
    mastersthesis: ["school"],
    phdthesis: ["school"],
    techreport: ["institution"],
  };
  const lacking = [...everything().matchAll(/^@(\w+)\{(\S+),$(.*?)^\}/gms)].flatMap(([, type, key, body]) =>
    (required[type] ?? [])
      .filter((field) => !body.includes(`  ${field} = {`))
      .map((field) => `${key}: ${field}`),
  );
  assert.deepEqual(lacking, []);
});

test("a bibliography with a URL defines the command for it", () => {
  assert.match(bibtex(["redlock"]), /^@preamble\{"\\providecommand\{\\url\}/m);
  assert.doesNotMatch(bibtex(["raft"]), /@preamble/);
});
