/** Moves each slider of each system in Explore to both ends and to the middle, in a real browser. */

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { sampled } from "../../../lib/cases.fixture.ts";
import { skip } from "../../../lib/charts/export/browser.fixture.ts";
import { isRejection, LimitError } from "../../../lib/core/errors.ts";
import { hasClients } from "../../../lib/core/spec/no-clients.ts";
import { sliderPoint } from "../../../lib/lab/explore/axis.ts";
import { SHIPPED } from "../../../lib/lab/explore/catalog.ts";
import { modeledSystem } from "../../../lib/lab/explore/systems.ts";
import { readState } from "../../../lib/lab/explore/table.ts";
import { protocolNamed } from "../../../lib/protocols/index.ts";
import { simulateRun } from "../../../lib/simulation/timed/run.ts";
import { study } from "../../../lib/study/study.ts";
import { LabInBrowser } from "./lab.fixture.ts";

/**
 * Stands in for the worker's whole simulations, which would take hours, and for its whole curves. It lets only the page's
 * sketches and ranges through, and logs the state of each chart that the worker draws.
 */
const WATCH = `{
  const { postMessage } = Worker.prototype;
  const states = new Map();
  Worker.prototype.postMessage = function (request) {
    if (request.ask === "simulate" || (request.ask === "curve" && !request.sketch && globalThis.isMoving)) return;
    if (request.ask === "curve" && states.size === 0)
      this.addEventListener("message", ({ data }) => {
        if (data.is === "ranges") globalThis.hasRanges = true;
        if (data.is === "curve") globalThis.drawn = { state: states.get(data.id), svg: data.svg };
      });
    if (request.ask === "curve") states.set(request.id, request.state);
    postMessage.call(this, request);
  };
}`;

/** What a move has led to. */
interface Move {
  readonly slider: string;
  readonly state: string;
  readonly message: string;
  readonly hasChart: boolean;
  /** Whether the chart is the one that the worker drew for this state. */
  readonly isCurrent: boolean;
}

const MOVE_ALL = `(async () => {
  globalThis.isMoving = true;
  const figure = document.querySelector(".curve .figure");
  const settled = () => new Promise((done) => {
    const observer = new MutationObserver(() => figure.ariaBusy === "false" && done(observer.disconnect()));
    observer.observe(figure, { attributes: true });
  });
  const moves = [];
  for (const slider of document.querySelectorAll(".controls [type=range]")) {
    const field = slider.previousElementSibling;
    const start = field.value;
    for (const position of [slider.min, slider.max, Math.round((Number(slider.min) + Number(slider.max)) / 2)]) {
      slider.value = position;
      slider.dispatchEvent(new Event("input", { bubbles: true }));
      if (figure.ariaBusy === "true") await settled();
      // The page hears of a chart before the log does.
      await new Promise((done) => setTimeout(done));
      // The address has the whole state only after the first change.
      const state = location.search.includes("seed=") ? location.search.slice(1) : globalThis.drawn.state;
      const drawn = Object.assign(document.createElement("div"), { innerHTML: globalThis.drawn.svg });
      const message = [...slider.parentElement.querySelectorAll(".wrong")].map((one) => one.textContent).join("");
      const isCurrent = globalThis.drawn.state === state && drawn.textContent === figure.textContent;
      moves.push({ slider: field.id + "=" + field.value, state, message, hasChart: figure.hasChildNodes(), isCurrent });
    }
    field.value = start;
    field.dispatchEvent(new Event("change"));
  }
  return moves;
})()`;

/** Starts the simulation of a state. Throws if it ends with an error that a user could not act on. */
function start(query: string): void {
  const state = readState(query);
  try {
    const { system, described } = modeledSystem(state.system, state.values);
    const load = study(described).workloadAt(sliderPoint(state.system, state.values));
    const options = { seed: 1, operations: 3, maxEvents: 1000 };
    simulateRun(protocolNamed(system.protocol), system, hasClients(load) ? load : null, options);
  } catch (error) {
    if (!isRejection(error) && !(error instanceof LimitError)) throw error;
  }
}

describe("every slider", { skip }, () => {
  let lab: LabInBrowser;
  before(async () => {
    lab = await LabInBrowser.start();
    await lab.logIn();
    await lab.context.addInitScript(WATCH);
  });
  after(async () => {
    await lab?.end();
    assert.deepEqual(lab.wrong, []);
  });

  for (const id of sampled(SHIPPED, 16))
    test(`${id}: each position gives a current chart, or a message at its slider and no chart`, async (t) => {
      const page = await lab.open(`/explore?system=${id}`);
      while (!(await page.evaluate("globalThis.hasRanges"))) await page.waitForTimeout(100);
      const moves: Move[] = await page.evaluate(MOVE_ALL);
      await page.close();
      assert.ok(moves.length >= 6);
      const rejected = moves.filter(({ message }) => message !== "");
      t.diagnostic(`${moves.length} moves, ${rejected.length} messages`);
      for (const { slider, state, message, hasChart, isCurrent } of moves) {
        assert.ok(message === "" ? isCurrent : !hasChart, `${slider}: ${message || "a stale chart"}`);
        assert.doesNotMatch(message, /undefined|NaN|is not a function|Cannot read|Invalid/, slider);
        if (message === "") start(state);
      }
    });
});
