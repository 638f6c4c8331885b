/** Checks in a real browser that a published notebook gives the results of Node, and has only the files that it reads. */

import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { pathToFileURL } from "node:url";
import type { Browser, Page } from "playwright-core";
import { sized } from "../../../lib/cases.fixture.ts";
import { launchBrowser, skip } from "../../../lib/charts/export/browser.fixture.ts";
import { scenario, study } from "../../../lib/index.ts";
import { newNotebook, sweepNotebook } from "../../../lib/lab/explore/explored-notebook.ts";
import { asMimeBundle } from "../../../lib/notebook/mime.ts";
import { joined } from "../../../lib/notebook/notebook-file.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { site } from "../../cli/commands/site.ts";

/** The options of the sweep, in the page and in Node. */
const RUN = sized({ seed: 1, runs: 5, operations: 200, warmUp: 50 }, { seed: 1 });

describe("a published notebook", { skip }, () => {
  const folder = mkdtempSync(join(tmpdir(), "protolab published "));
  const pageFile = (name: string): string => join(folder, "site", "notebooks", `${name}.html`);
  const terminal = recordingTerminal();
  let browser: Browser;

  /** Writes a notebook whose first cell has the parameters. */
  function notebookOf(name: string, ...sources: string[]): string {
    const cells = sources.map((source, i) => ({
      cell_type: "code" as const,
      id: `c${i}`,
      source,
      metadata: i === 0 ? { tags: ["parameters"] } : {},
      execution_count: i + 1,
      outputs: [],
    }));
    writeFileSync(join(folder, `${name}.ipynb`), JSON.stringify(newNotebook(cells)));
    return join(folder, `${name}.ipynb`);
  }

  /** Opens a page, moves a slider, and waits for the results. */
  async function moved(name: string, slider: string, value: string): Promise<Page> {
    const page = await browser.newPage();
    await page.goto(pathToFileURL(pageFile(name)).href);
    await page.fill(`#${slider}`, value);
    await page.keyboard.press("Tab");
    await page.waitForSelector('.verdict:text-matches("up to date|Stopped")');
    assert.deepEqual(await page.locator("pre.error").allTextContents(), []);
    return page;
  }
  const outputOf = async (page: Page, cell: string): Promise<string> =>
    (await page.innerText(`[data-cell="${cell}"] .outputs`)).trim();

  before(async () => {
    writeFileSync(join(folder, "m.csv"), "x,y\n1,20\n2,30\n");
    writeFileSync(join(folder, "wide.csv"), Buffer.from("\ufeffx,y\n1,400\n2,500\n", "utf16le"));
    writeFileSync(join(folder, "private.csv"), "x\nconfidential-row\n");
    const small = study(scenario("raft", { operations: 30, runs: 5 })).sweep({ rate: [10, 20, 30] });
    await (await small.run({ seed: 1, progress: false })).export(join(folder, "kept"), { formats: ["json"] });
    const notebook = [
      notebookOf(
        "sweep",
        'let rtt = "2 ms";',
        joined(sweepNotebook().cells[0].source)
          .replace('rtt: "2 ms"', "rtt")
          .replace("{ seed: 1 }", JSON.stringify(RUN)),
        'import { claim } from "protolab";\nclaim("the formula agrees", result.agrees());',
        'result.withColumn("twice = 2 * commitLatency").records()[0].estimate',
      ),
      notebookOf(
        "data #2",
        "let factor = 2;",
        `import { readFileSync } from 'node:fs';
        import { loadResult, readRows } from 'protolab';
        // readRows("private.csv")
        const wide = 'wide';
        console.log(factor * readFileSync('m.csv', 'utf8').length, String(readFileSync('./m.csv')).length);
        console.log(factor * Number(readRows(wide + '.csv')[1].y), loadResult('kept').records().length, "private.csv");`,
      ),
    ];
    await site(terminal, join(folder, "site"), { notebook });
    browser = await launchBrowser();
  });
  after(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
  });

  test("the sweep of a new notebook derives the formulas of Node after a slider moves", async () => {
    const [page, result] = await Promise.all([
      moved("sweep", "rtt", "5 ms"),
      study(scenario("raft", { transport: "tcp", rtt: "5 ms", payload: "16 kB" }))
        .sweep({ nodes: [3, 5, 9], bandwidth: ["400 Mbit/s", "1 Gbit/s"], rate: [30, 120, 200] })
        .compareWith("derived")
        .run({ ...RUN, progress: false }),
    ]);
    const inNode = await browser.newPage();
    await inNode.setContent(String((await asMimeBundle(result.overview()))?.["text/html"]));
    const formulas = await inNode
      .locator(".tex")
      .evaluateAll((all) => all.map((one) => one.getAttribute("title")));
    assert.match(formulas.join("\n"), /\\frac/);
    assert.deepEqual(await page.locator('[data-cell="c1"] .katex annotation').allTextContents(), formulas);
    const findings = await outputOf(page, "c1");
    for (const finding of result.overview().findings) assert.ok(findings.includes(finding), finding);
    assert.equal(
      await outputOf(page, "c2"),
      `${result.agrees() ? "Holds" : "Does not hold"}: the formula agrees`,
    );
    const [{ estimate }] = result.withColumn("twice = 2 * commitLatency").records();
    assert.equal(await outputOf(page, "c3"), String(estimate));
  });

  test("it has the files that its code reads, lists them, and has no others", async () => {
    assert.equal(await outputOf(await moved("data #2", "factor", "3"), "c1"), "42 14\n1500 3 private.csv");
    assert.doesNotMatch(readFileSync(pageFile("data #2"), "utf8"), /confidential-row/);
    assert.match(
      terminal.written.out,
      /#2\.ipynb, with these files:\n {2}kept\/provenance\.json\n {2}kept\/result\.json\n {2}m\.csv\n {2}wide\.csv\n/,
    );
    assert.equal(terminal.written.err, "");
    assert.match(readFileSync(join(folder, "site", "index.html"), "utf8"), /notebooks\/data%20%232\.html/);
  });

  test("it leaves the site once it is no longer named", async () => {
    const again = recordingTerminal();
    const notebook = [notebookOf("my cores", "let n = 1;", 'import { cpus } from "node:os";\ncpus()')];
    await site(again, join(folder, "site"), { notebook });
    assert.deepEqual(
      [existsSync(pageFile("sweep")), existsSync(join(folder, "site", "protolab-backups"))],
      [false, false],
    );
    assert.match(again.written.out, /Removed .*sweep\.html/);
    assert.match(again.written.err, /needs Node, so its page has no sliders: a cell imports cpus/);
    assert.match(
      readFileSync(pageFile("my cores"), "utf8"),
      /lab (?:"|&quot;)my cores\.ipynb(?:"|&quot;) --app/,
    );
  });
});
