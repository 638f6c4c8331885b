/**
 * The Explore page. The model's curve follows the sliders immediately, and simulated points appear as they
 * finish.
 */

import {
  crashedNodes,
  crashTarget,
  type ExploreState,
  maxDown,
  measureOf,
  readState,
  stateText,
} from "../explore-table.ts";
import type { Answer, ExploredPoint } from "../messages.ts";
import { STORIES } from "../stories.ts";
import { actions } from "./actions.ts";
import { fillControls } from "./controls.ts";
import { CurveScheduler } from "./curve-scheduler.ts";
import { element, keyboardScrollable, reasonOf, showDrawing, widthOf, withScrollAnchor } from "./dom.ts";
import { exploreUrl, navigationBar, storeInUrl, urlState } from "./hosting.ts";
import { MotionView } from "./motion.ts";
import { pointTable, rateText, verdictLine } from "./points.ts";
import { download } from "./save-figure.ts";
import { sizingForm } from "./sizing-form.ts";
import { StormView } from "./storm.ts";
import { storyText } from "./story.ts";
import { TimeLineView } from "./time-line.ts";
import { startWorker } from "./workers.ts";

/** The URL parameters. `story` and `embed` are removed below, because they are not part of `ExploreState`. */
const given = new URLSearchParams(urlState());
const story = STORIES.find(({ id }) => id === given.get("story"));
/** Whether the page is embedded in an iframe, where it shows the chart without the controls. */
const isEmbedded = given.has("embed");
given.delete("story");
given.delete("embed");

const controls = element("form", { class: "controls", "aria-label": "System" });
const question = element("h1");
const status = element("p", { role: "status", class: "verdict" });
const figure = element("div", { class: "figure" });
const table = keyboardScrollable(element("div", { class: "points" }));
const problem = element("p", { class: "problem", role: "alert", hidden: true });
const messageTitle = element("h2");
const messages = keyboardScrollable(element("div", { class: "figure wide" }));
const messagePart = element("section", { hidden: true }, messageTitle, messages);
const timeLine = new TimeLineView(
  (crash) => changeCrash({ crash }),
  (down) => changeCrash({ down }),
);

function changeCrash(changed: Partial<ExploreState>): void {
  state = { ...state, ...changed };
  updateUrl();
  requestTimeLine();
}

const storm = new StormView((values) => {
  state = { ...state, storm: values };
  updateUrl();
  storm.follow(state);
});

/**
 * The id of the latest request for the message animation. Animation requests are numbered separately from
 * requests for the model's curve, so that redrawing the curve does not cancel the animation.
 */
let animationId = 0;
const animation = new MotionView((faults) =>
  draw({ ask: "motion", id: ++animationId, state: stateText(state), faults }),
);

const sizingView = sizingForm((need) => {
  state = { ...state, need };
  updateUrl();
  requestSizing();
});

let state: ExploreState = initialState();
let points: ExploredPoint[] = [];
let rates: readonly number[] = [];
let simulator: ReturnType<typeof startWorker> | undefined;
let isTimeLinePending = false;
let isTimeLineStale = false;

/**
 * Reads the initial state from the URL. If the URL is invalid, shows the error and uses the default state.
 */
function initialState(): ExploreState {
  try {
    return readState(given.toString());
  } catch (error) {
    complain(reasonOf(error));
    return readState("");
  }
}

function complain(text: string): void {
  problem.textContent = text;
  problem.hidden = text === "";
}

const updateUrl = (): void => {
  const words = [
    stateText(state),
    ...(story === undefined ? [] : [`story=${story.id}`]),
    ...(isEmbedded ? ["embed"] : []),
  ];
  storeInUrl(words.join("&"));
};

const draw = startWorker((answer) => {
  if (answer.is === "wrong") {
    curve.failed();
    isTimeLinePending = false;
    complain(answer.message);
  } else if (answer.is === "curve" && answer.id === curve.id) handleCurve(answer);
  else if (answer.is === "drawn" && answer.titled) save.saveChart(answer.svg);
  else if (answer.is === "drawn" && answer.id === curve.id) showDrawing(figure, answer.svg, chartLabel());
  else if (answer.is === "timeLine") handleTimeLine(answer);
  else if (answer.is === "motion") {
    if (answer.id === animationId) animation.show(answer.trace);
  } else if (answer.is === "notebook") download(new Blob([answer.text]), `${state.system.id}.ipynb`);
  else if (answer.is === "messages") {
    showDrawing(messages, answer.svg, messageTitle.textContent ?? "");
    messagePart.scrollIntoView({ behavior: "smooth", block: "nearest" });
  }
});

/**
 * The web worker that searches for the smallest system that meets a target. The search has its own worker so
 * that it does not block the sliders or the simulation of the chart's points.
 */
let sizer: ReturnType<typeof startWorker> | undefined;
let sizing = 0;

function requestSizing(): void {
  if (state.need === null) return;
  sizer ??= startWorker((answer) => {
    if (answer.id !== sizing) return;
    if (answer.is === "wrong") sizingView.answer("", [answer.message]);
    else if (answer.is === "sized") sizingView.answer(answer.headline, answer.reasons);
  });
  sizer({ ask: "size", id: ++sizing, state: stateText(state) });
}

const curve = new CurveScheduler((kind, id) => {
  const sketch = kind === "sketch";
  draw({ ask: "curve", id, state: stateText(state), width: widthOf(figure), sketch });
  if (sketch) return;
  // Start the simulation worker only now, so that loading it does not delay the first drawing of the model's
  // curve.
  simulator ??= startWorker(handleSimulatorReply);
  simulator({ ask: "simulate", id, state: stateText(state) });
});

function handleSimulatorReply(answer: Answer): void {
  if (answer.is === "wrong" && (answer.id === curve.id || answer.id < 0)) complain(answer.message);
  else if (answer.id !== curve.id) return;
  else if (answer.is === "rates") ({ rates } = answer);
  else if (answer.is === "point") addPoint(answer.point);
}

function addPoint(point: ExploredPoint): void {
  // A second result for the same request rate replaces the first result, which was only a preview.
  points = [...points.filter(({ rate }) => rate < point.rate), point];
  drawPoints();
  updateResults();
}

const drawPoints = (): void =>
  draw({ ask: "draw", id: curve.id, points, width: widthOf(figure), titled: false });

const save = actions({
  requestChart: () => draw({ ask: "draw", id: curve.id, points, width: 860, titled: true }),
  name: () => `${state.system.id}-${measureOf(state).replaceAll(" ", "-")}`,
  study: () => {
    const isReady = rates.length > 0 && (state.crash === null || !canCrash() || timeLine.run !== null);
    return isReady ? { state: stateText(state), rates, crash: timeLine.run } : null;
  },
  notebook: (study) => draw({ ask: "notebook", id: curve.id, study }),
  complain,
});

/**
 * Applies a new state: updates the URL and draws a quick approximation of the model's curve. The simulation
 * starts once the sliders stop moving.
 */
function change(next: ExploreState): void {
  const isNewSystem = next.system !== state.system;
  // Clear the result of the search for the smallest sufficient system, because that result does not apply to
  // the new values.
  state = { ...next, need: null };
  sizing++;
  sizingView.show(state);
  complain("");
  updateUrl();
  points = [];
  rates = [];
  simulator?.({ ask: "simulate", id: 0, state: null });
  messagePart.hidden = true;
  animationId++;
  animation.hide();
  storm.markOutOfDate();
  if (isNewSystem) fill();
  curve.request("sketch");
}

function handleCurve({ svg }: Extract<Answer, { is: "curve" }>): void {
  updateResults();
  if (points.length > 0) drawPoints();
  else showDrawing(figure, svg, chartLabel());
  if (!curve.drawn()) return;
  requestTimeLine();
  storm.follow(state);
}

/** Returns true for replicated systems, whose nodes exchange messages. */
const hasNodes = (): boolean => state.values["nodes"] !== undefined;
const canCrash = (): boolean => crashTarget(state.system) !== null;

function requestTimeLine(): void {
  timeLine.box.hidden = !canCrash();
  timeLine.setCrashCounts(maxDown(state.values), crashedNodes(state).length);
  if (state.crash === null || !canCrash()) timeLine.show(undefined);
  else if (isTimeLinePending) isTimeLineStale = true;
  else {
    isTimeLinePending = true;
    draw({ ask: "timeLine", id: curve.id, state: stateText(state), width: widthOf(figure) });
  }
}

function handleTimeLine({ line }: Extract<Answer, { is: "timeLine" }>): void {
  isTimeLinePending = false;
  if (state.crash !== null) timeLine.show(line);
  if (isTimeLineStale) requestTimeLine();
  isTimeLineStale = false;
}

function showMessages(rate: number): void {
  messageTitle.textContent = `Messages at ${rateText(rate)}`;
  messagePart.hidden = false;
  draw({ ask: "messages", id: curve.id, state: stateText(state), rate, width: widthOf(messages) });
}

const chartLabel = (): string => `Chart of ${measureOf(state)} against request rate. ${status.textContent}`;

function updateResults(): void {
  // The table gains a row with each simulated point, which pushes later sections down. Keep the section under
  // the mouse pointer from moving.
  withScrollAnchor(document.querySelector(".points ~ :hover"), () => {
    status.textContent = verdictLine(points, rates.length);
    table.replaceChildren(pointTable(state, points, hasNodes() ? showMessages : undefined));
  });
}

function fill(): void {
  question.textContent = story?.question ?? state.system.question;
  document.title = `${state.system.title} · Protolab`;
  diskNote.hidden = !hasNodes();
  animation.box.hidden = !canCrash();
  timeLine.name(crashTarget(state.system)?.what ?? "node");
  storm.fill(state);
  fillControls(controls, () => state, change, complain);
}

const diskNote = element("span", {}, "Disk write times vary, with a standard deviation of half the mean. ");
const note = element(
  "p",
  { class: "note" },
  diskNote,
  "Browser results can differ from Node's in the last digits. To compute numbers for publication, use a notebook or ",
  element("code", {}, "npx protolab sweep"),
  ".",
);

fill();
const more = element(
  "div",
  { class: "more" },
  save.bar,
  table,
  sizingView.box,
  messagePart,
  timeLine.box,
  storm.box,
  animation.box,
  note,
);
// If the page shows a guided example (`story`) with a crash, move the section with the crash timeline to the
// top.
if (story !== undefined && state.crash !== null) more.prepend(timeLine.box);
else if (story !== undefined && state.storm !== null) more.prepend(storm.box);
else if (story !== undefined && state.need !== null) more.prepend(sizingView.box);
// A published page includes a prerendered chart. Show it until the worker draws a new one.
const first = document.getElementById("first");
figure.append(...(first?.querySelectorAll(".figure svg") ?? []));
first?.remove();
const answer = element("div", { class: "answer" }, question, storyText(story), status, problem, figure);
if (isEmbedded) {
  const whole = element(
    "a",
    { href: exploreUrl(stateText(state)), target: "_blank" },
    "Change the values in Protolab",
  );
  document.body.append(element("main", { class: "embedded" }, answer, whole));
} else
  document.body.append(
    navigationBar("explore"),
    element("main", { class: "explore" }, answer, controls, more),
  );
curve.request("sketch");
curve.request("curve");
sizingView.show(state);
requestSizing();
addEventListener("resize", () => {
  drawPoints();
  requestTimeLine();
  storm.follow(state);
});
