/** Checks that an archive includes a study's imports and data files, and warns about files that it skips. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { unzipSync } from "fflate";
import { newNotebook } from "../../../lib/lab/explore/explored-notebook.ts";
import { slow } from "../../../lib/slow.fixture.ts";
import { archive } from "./archive.ts";
import { recordingTerminal } from "./recording-terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "archive-"));
after(() => rmSync(folder, { recursive: true }));
const put = (name: string, text: string): string => {
  const path = join(folder, name);
  mkdirSync(join(path, ".."), { recursive: true });
  writeFileSync(path, text);
  return path;
};
const packed = () => ["protolab-1.tgz", new Uint8Array([1, 2, 3])] as const;

async function archived(
  file: string,
  results: string[] = [],
): Promise<{ names: string[]; readme: string; out: string; err: string }> {
  const terminal = recordingTerminal();
  const out = join(folder, "a.zip");
  assert.equal(await archive(terminal, file, results, { out }, packed), 0);
  const files = unzipSync(readFileSync(out));
  return {
    names: Object.keys(files),
    readme: Buffer.from(files["README.md"]).toString(),
    ...terminal.written,
  };
}

slow("an archive includes a study's transitive imports and the tables that it reads", async () => {
  const outside = put("outside.csv", "1");
  put("s/load.ts", 'export { rate } from "./deep/rate.ts";');
  put("s/deep/rate.ts", "export const rate = 5;");
  put("s/rtt.csv", "from,to,rtt\n");
  const study = put(
    "s/study.ts",
    `import { study } from "protolab"; import { rate } from "./load.ts";\nexport default study(x).sweep({ rtt: ["rtt.csv#ms", "${outside}"], rate });`,
  );
  put("s/report/provenance.json", '{"seed":9}');
  put("s/report/rows.csv", "x");
  const { names, readme, err } = await archived(study, [join(folder, "s/report")]);
  assert.deepEqual(
    new Set(names),
    new Set([
      "README.md",
      "deep/rate.ts",
      "load.ts",
      "package.json",
      "protolab-1.tgz",
      "report/provenance.json",
      "report/rows.csv",
      "rtt.csv",
      "study.ts",
    ]),
  );
  assert.match(
    readme,
    /sweep study\.ts --seed 9 --out again\/report\ndiff report\/rows\.csv again\/report\/rows\.csv\n/,
  );
  assert.ok(err.includes(`skipping ${outside}`));
});

slow("a script's archive runs it with tsx, and includes the files that its paper reads", async () => {
  const script = put(
    "p/build.mts",
    'import { spawnSync } from "node:child_process";\n/*\nexport it */\nspawnSync("pdflatex", ["paper.tex"]);',
  );
  const lines = [
    "\\documentclass[10pt]{venue}\\usepackage{booktabs, own}",
    "% \\input{draft}",
    "5\\% \\input{parts/intro}\\bibliography{mine,missing}",
  ];
  put("p/paper.tex", lines.join("\n"));
  put("p/parts/intro.tex", "\\includegraphics[width=3in]{plot}\\input{paper}");
  const inputs = ["venue.cls", "own.sty", "mine.bib", "plot.pdf", "my results/rows.csv"];
  for (const name of [...inputs, "draft.tex"]) put(`p/${name}`, "");
  put("p/my results/provenance.json", '{"seed":9}');
  const { names, readme } = await archived(script, [join(folder, "p/my results")]);
  const others = ["build.mts", "paper.tex", "parts/intro.tex", "my results/provenance.json"];
  assert.deepEqual(new Set(names.slice(3)), new Set([...inputs, ...others]));
  const rows = '"my results/rows.csv"';
  assert.ok(readme.includes(`cp ${rows} archived-1.csv\nnpx tsx build.mts\ndiff archived-1.csv ${rows}\n`));
});

slow(
  "an archive lists its files, and has none that only a comment or an interrupted export left",
  async () => {
    for (const name of ["customer.csv", "c/hosts.env", "c/.env", "c/ping.csv", "c/extra.bin"]) put(name, "1");
    const code = `import { scenario, study } from "protolab";
    // const rtt = "../customer.csv";
    // The addresses are in "hosts.env" and ".env".
    const rtt = "ping.csv";
    export default study(scenario("raft", { rtt }));`;
    put("c/r/provenance.json", '{"seed":9}');
    for (const name of [".protolab-new-a1B2c3", "protolab-backups/1", "figures/protolab-backups/1"])
      put(`c/r/${name}/rows.csv`, "x");
    const { names, out } = await archived(put("c/study.ts", code), [
      join(folder, "c/r"),
      join(folder, "c/extra.bin"),
    ]);
    assert.deepEqual(names.slice(3), ["extra.bin", "ping.csv", "study.ts", "r/provenance.json"]);
    assert.ok(out.endsWith("\n  extra.bin\n  ping.csv\n  study.ts\n  r/provenance.json\n"), out);
    const notebook = newNotebook([
      { cell_type: "markdown", id: "a", metadata: {}, source: 'readRows("hosts.env")' },
      { cell_type: "code", id: "b", metadata: {}, source: code, execution_count: null, outputs: [] },
    ]);
    const ofNotebook = await archived(put("c/n.ipynb", JSON.stringify(notebook)));
    assert.deepEqual(ofNotebook.names.slice(3), ["n.ipynb", "ping.csv"]);
  },
);

test("missing inputs and a bad output name are rejected before packing", async () => {
  const terminal = recordingTerminal();
  const study = put("t/study.ts", "export default 1;");
  const never = () => assert.fail("packed");
  await assert.rejects(
    archive(terminal, join(folder, "no.ts"), [], {}, never),
    /no\.ts: cannot be read \(ENOENT/,
  );
  await assert.rejects(
    archive(terminal, study, [folder], { out: join(folder, "b.zip") }, never),
    /must be a folder written by sweep or result\.export, but it has no provenance\.json/,
  );
  await assert.rejects(
    archive(terminal, study, [], { out: "b.tar" }, never),
    /--out must end with \.zip, got b\.tar/,
  );
});

slow(
  "an archive names the files that may not be read, and has them only if the user names them",
  async () => {
    const script = put(
      "c/build.mts",
      `import { readRows } from "protolab"; import { execFileSync } from "node:child_process";
    readRows(process.env.INTERNAL ? "customer.csv" : "public.csv"); execFileSync("pdflatex", ["paper.tex"]);`,
    );
    put(
      "c/paper.tex",
      String.raw`\begin{document} \iffalse \input{rebuttal} \fi \end{document} \input{notes}`,
    );
    const hidden = ["customer.csv", "rebuttal.tex", "notes.tex"];
    for (const name of hidden) put(`c/${name}`, "");
    const { names, err } = await archived(script, [put("c/public.csv", "")]);
    assert.deepEqual(names.slice(3), ["build.mts", "paper.tex", "public.csv"]);
    const doubts = err.matchAll(/(?:may read|names) (?:\S*\/)?(\S+) .*; to include a file, name it after /g);
    assert.deepEqual(doubts.map(([, name]) => name).toArray(), hidden);
  },
);
