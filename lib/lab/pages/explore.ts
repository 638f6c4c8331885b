/**
 * The Explore page. The model's curve follows the sliders immediately, and simulated points appear as they
 * finish. A story opens on the section that it is about.
 */

import { messageOf } from "../../core/errors.ts";
import { axisName } from "../explore/axis.ts";
import type { ListedSystem } from "../explore/knobs.ts";
import { hasVaryingDisk } from "../explore/settings.ts";
import { STORIES, subjectOf } from "../explore/stories.ts";
import {
  crashedNodes,
  type ExploreState,
  FIRST_SYSTEM,
  maxDown,
  measureOf,
  readState,
  sizeKnob,
  stateText,
  systemsIn,
  variantsOf,
} from "../explore/table.ts";
import type { Answer, ExploredPoint, PlannedPoints, Question } from "../messages.ts";
import { actions } from "./actions.ts";
import { ControlProblem } from "./control-problem.ts";
import { controlPanel, restoreFocus } from "./controls.ts";
import { CurveScheduler } from "./curve-scheduler.ts";
import { element, keyboardScrollable, showDrawing, widthOf, withScrollAnchor } from "./dom.ts";
import { exploreUrl, navigationBar, storeInUrl, urlState } from "./hosting.ts";
import { limitSlider } from "./knob.ts";
import { MotionView } from "./motion/motion.ts";
import { chartButtons, tableButtons } from "./outputs/downloads.ts";
import { exploredName, figureButtons, pdfOf } from "./outputs/page-files.ts";
import { download } from "./outputs/save-figure.ts";
import { pointTable, rateText, savedTable, verdictLine } from "./points.ts";
import { sizingForm } from "./sizing-form.ts";
import { StormView } from "./storm.ts";
import { StoryView } from "./story.ts";
import { TimeLineView } from "./time-line.ts";
import { loadSystems, startWorker } from "./workers.ts";

// On a published site, a link to another story or system changes only the fragment, which loads nothing.
addEventListener("hashchange", () => location.reload());

/** The URL parameters. `story` and `embed` are removed below, because they are not part of `ExploreState`. */
const given = new URLSearchParams(urlState());
const story = STORIES.find(({ id }) => id === given.get("story"));
/** Whether the page is embedded in an iframe, where it shows the chart without the controls. */
const isEmbedded = given.has("embed");
given.delete("story");
given.delete("embed");

const problem = element("p", { class: "problem", role: "alert", hidden: true });

function complain(text: string): void {
  problem.textContent = text;
  problem.hidden = text === "";
}

/** Loads the systems that a query string names, and parses it. */
async function stateIn(query: string): Promise<[readonly ListedSystem[], ExploreState]> {
  return [await loadSystems(systemsIn(query)), readState(query)];
}

// If the URL is invalid, show the error and use the default state.
const [systems, initial] = await stateIn(given.toString()).catch((error) => {
  complain(messageOf(error));
  return stateIn(`system=${FIRST_SYSTEM}`).catch((second) => {
    document.body.append(problem);
    throw second;
  });
});
const { system } = initial;
let state = initial;
let points: ExploredPoint[] = [];
const UNPLANNED: PlannedPoints = { steps: [], isSearch: false };
let planned = UNPLANNED;
/** The reason why the current values have no result, or null while they may have one. */
let failure: string | null = null;
let noModel: string | null = null;
let simulator: ReturnType<typeof startWorker> | undefined;
/** The id of the simulation of the current values, or null if it has not started. */
let simulated: number | null = null;
let isTimeLinePending = false;
let isTimeLineStale = false;
/** The state and width of the latest request for the timeline, or "" if its result has been discarded. */
let timeLineKey = "";

const status = element("p", { role: "status", class: "verdict" });
const figure = element("div", { class: "figure" });
const table = keyboardScrollable(element("div", { class: "points" }));
const messageTitle = element("h2");
const messages = keyboardScrollable(element("div", { class: "figure wide" }));
const messagePart = element(
  "section",
  { hidden: true },
  messageTitle,
  messages,
  figureButtons(messages, "messages"),
);
const storyView = story && new StoryView(story, state);
const atControl = new ControlProblem();

/** Returns the page's address for a state, which keeps the story. */
const queryFor = (shown: ExploreState): string =>
  [stateText(shown), ...(story ? [`story=${story.id}`] : []), ...(isEmbedded ? ["embed"] : [])].join("&");

function update(changed: Partial<ExploreState>): void {
  state = { ...state, ...changed };
  storeInUrl(queryFor(state));
  storyView?.follow(state);
}

/** Says why the current values have no result, at the control that was changed and above the chart. */
function fail(message: string): void {
  failure = message;
  if (!atControl.show(message)) complain(message);
  updateResults();
}

/** Removes the charts of the former values, after the current ones have turned out to be invalid. */
function reject(message: string): void {
  figure.style.minHeight = `${figure.clientHeight}px`;
  figure.replaceChildren();
  figure.ariaBusy = "false";
  timeLine.clear("");
  storm.clear();
  sizingView.answer("", []);
  fail(message);
}

const timeLine = new TimeLineView(
  (crash) => changeCrash({ crash }),
  (down) => changeCrash({ down }),
);

/** Whether the last change was one of the crash. The timeline then follows it with some delay. */
let isCrashMoving = false;

function changeCrash(changed: Partial<ExploreState>): void {
  isCrashMoving = true;
  update(changed);
  stopAnimation();
  requestTimeLine();
}

const storm = new StormView((values) => {
  update({ storm: values });
  storm.follow(state);
});

/** The id of the latest request for the animation, or 0 if the animation is not running. */
let animationId = 0;
let animationCount = 0;
const animation = new MotionView({
  canCrash: system.crashes !== null,
  requestRun(faults) {
    animationId = ++animationCount;
    useTool({ ask: "motion", id: animationId, state: stateText(state), faults });
  },
  onTime: (time) => timeLine.markTime(time),
});

function stopAnimation(): void {
  animationId = 0;
  timeLineKey = "";
  animation.hide();
}

/** The timeline and the animation, which are side by side while a crash is shown. */
const faultPart = element("div", { class: "faults" }, timeLine.box, animation.box);

const sizingView = sizingForm((need) => {
  update({ need });
  sizing++;
  requestSizing();
});

/** The callbacks that wait for the chart with its title. */
const titledWanted: ((svg: string) => void)[] = [];

const draw = startWorker((answer) => {
  if (answer.is === "drawn" && answer.titled) titledWanted.shift()?.(answer.svg);
  else if (answer.id !== curve.id && answer.id >= 0) return;
  else if (answer.is === "wrong" && curve.failed()) reject(answer.message);
  else if (answer.is === "curve") handleCurve(answer);
  else if (answer.is === "drawn" && answer.svg !== "") showDrawing(figure, answer.svg, chartLabel());
  else if (answer.is === "ranges")
    for (const [name, range] of Object.entries(answer.ranges)) limitSlider(name, range);
});

/** The worker for timelines, diagrams, and notebooks. It starts on first use. */
let toolWorker: ReturnType<typeof startWorker> | undefined;

function useTool(request: Question): void {
  toolWorker ??= startWorker((answer) => {
    if (answer.is === "wrong") {
      if (isTimeLinePending) timeLine.clear(answer.message);
      else complain(answer.message);
      isTimeLinePending = false;
      if (isTimeLineStale && failure === null) requestTimeLine();
      isTimeLineStale = false;
    } else if (answer.is === "timeLine") handleTimeLine(answer);
    else if (answer.is === "motion" && answer.id === animationId) animation.show(answer.motion);
    else if (answer.is === "notebook") download(new Blob([answer.text]), `${system.id}.ipynb`);
    else if (answer.is === "messages") {
      showDrawing(messages, answer.svg, messageTitle.textContent ?? "");
      messagePart.scrollIntoView({ behavior: "smooth", block: "nearest" });
    }
  });
  toolWorker(request);
}

/**
 * The web worker that searches for the smallest system that meets a target. The search has its own worker so
 * that it does not block the sliders or the simulation of the chart's points.
 */
let sizer: ReturnType<typeof startWorker> | undefined;
let sizing = 0;

function requestSizing(): void {
  if (state.need === null) return;
  sizer ??= startWorker((answer) => {
    if (answer.id !== sizing && answer.id >= 0) return;
    if (answer.is === "wrong") sizingView.answer("", [answer.message]);
    else if (answer.is === "sizeChart") sizingView.chart(answer.svg);
    else if (answer.is === "sized") sizingView.answer(answer.headline, answer.reasons);
  });
  sizer({ ask: "size", id: ++sizing, state: stateText(state), width: widthOf(sizingView.box) });
}

const curve = new CurveScheduler((kind, id) => {
  const sketch = kind === "sketch";
  draw({ ask: "curve", id, state: stateText(state), width: widthOf(figure), sketch });
  if (sketch) return;
  // Start the simulation worker only now, so that loading it does not delay the first drawing of the model's
  // curve.
  simulator ??= startWorker(handleSimulatorReply);
  simulated = id;
  simulator({ ask: "simulate", id, state: stateText(state) });
});

function handleSimulatorReply(answer: Answer): void {
  if (answer.id !== simulated && answer.id >= 0) return;
  if (answer.is === "wrong") fail(answer.message);
  else if (answer.is === "rates") planned = answer;
  else if (answer.is === "point") addPoint(answer.point);
}

function addPoint(point: ExploredPoint): void {
  points = [...points.filter(({ isPreview }) => !isPreview), point].sort(
    (a, b) => a.variant - b.variant || a.x - b.x,
  );
  drawPoints();
  updateResults();
}

const drawPoints = (): void =>
  draw({ ask: "draw", id: curve.id, points, width: widthOf(figure), titled: false });

const hasCrash = (): boolean => state.crash !== null && system.crashes !== null;

const save = actions({
  study: () => {
    const [rates, ...others] = planned.steps;
    const hasRates =
      rates !== undefined && (!planned.isSearch || points.length >= planned.steps.flat().length);
    const isReady = hasRates && (!hasCrash() || timeLine.run !== null);
    return isReady ? { state: stateText(state), rates, others, crash: timeLine.run } : null;
  },
  isComputing: () => failure === null,
  notebook: (study) => useTool({ ask: "notebook", id: curve.id, study }),
  complain,
});

const fileName = (): string => exploredName(measureOf(state));

/** Draws the chart with its title and its settings, which the page shows around it. */
const titledChart = (): Promise<string> =>
  new Promise((resolve) => {
    titledWanted.push(resolve);
    draw({ ask: "draw", id: curve.id, points, width: 860, titled: true });
  });

const subject = story === undefined ? "curve" : subjectOf(state);

/**
 * Applies new slider values: updates the URL and draws a quick approximation of the model's curve. The
 * simulation starts once the sliders stop moving.
 */
function change(next: ExploreState): void {
  // The result of a sizing search does not apply to the new values. A story about sizing searches again.
  update({ ...next, need: subject === "size" ? next.need : null });
  sizing++;
  sizingView.show(state);
  complain("");
  points = [];
  planned = UNPLANNED;
  isCrashMoving = false;
  failure = null;
  simulated = null;
  atControl.clear();
  figure.ariaBusy = "true";
  timeLine.clear("Simulating…");
  simulator?.({ ask: "simulate", id: 0, state: null });
  messagePart.hidden = true;
  stopAnimation();
  storm.markOutOfDate();
  curve.request("sketch");
}

function handleCurve(answer: Extract<Answer, { is: "curve" }>): void {
  ({ noModel } = answer);
  updateResults();
  if (points.length > 0) drawPoints();
  else showDrawing(figure, answer.svg, chartLabel());
  figure.style.minHeight = "";
  figure.ariaBusy = String(curve.isBehind);
  if (!curve.drawn()) return;
  requestTimeLine();
  storm.follow(state);
  requestSizing();
}

function requestTimeLine(): void {
  faultPart.classList.toggle("paired", hasCrash());
  timeLine.setCrashCounts(maxDown(state.values), crashedNodes(state).length);
  const key = `${stateText(state)} ${widthOf(timeLine.box)}`;
  if (!hasCrash()) timeLine.show(undefined);
  else if (key === timeLineKey) return;
  else if (isTimeLinePending) isTimeLineStale = true;
  else {
    timeLineKey = key;
    isTimeLinePending = true;
    useTool({ ask: "timeLine", id: curve.id, state: stateText(state), width: widthOf(timeLine.box) });
  }
}

function handleTimeLine({ line }: Extract<Answer, { is: "timeLine" }>): void {
  isTimeLinePending = false;
  // A slider may have moved since the request.
  const isCurrent = hasCrash() && timeLineKey !== "";
  if (isCurrent || (hasCrash() && isCrashMoving)) timeLine.show(line);
  if (isTimeLineStale && failure === null) requestTimeLine();
  else if (isCurrent && animationId === 0) animation.restart();
  isTimeLineStale = false;
}

function showMessages(rate: number, variant: number): void {
  messageTitle.textContent = `Messages at ${rateText(rate)}`;
  messagePart.hidden = false;
  const shown = stateText({ ...variantsOf(state)[variant].state, versus: null });
  useTool({ ask: "messages", id: curve.id, state: shown, rate, width: widthOf(messages) });
}

const chartLabel = (): string =>
  `Chart of ${measureOf(state)} against ${axisName(system)}. ${status.textContent}`;
/** Whether the system has several nodes, which exchange messages. */
const hasMessages = system.scenario !== "station";

function updateResults(): void {
  // The table gains a row with each simulated point, which pushes later sections down. Keep the section under
  // the mouse pointer from moving.
  withScrollAnchor(document.querySelector(".points ~ :hover"), () => {
    status.textContent =
      failure === null
        ? verdictLine(state, points, planned.steps.flat().length, noModel)
        : `${figure.hasChildNodes() ? "The simulation has stopped" : "These values have no result"}: ${failure}`;
    const canDraw = hasMessages && system.axis === "rate" && "nodes" in state.values;
    table.replaceChildren(pointTable(state, points, canDraw ? showMessages : undefined));
  });
}

const note = element(
  "p",
  { class: "note" },
  hasVaryingDisk(system, state.values)
    ? "Disk write times vary, with a standard deviation of half the mean. "
    : null,
  "Browser results can differ from Node's in the last digits. To compute numbers for publication, use a notebook or ",
  element("code", {}, "npx protolab sweep"),
  ".",
);

/** Lays out the page. The section that a story is about goes first, and the others follow. */
function layOut(): void {
  const curvePart = element(
    "div",
    { class: "curve" },
    status,
    figure,
    chartButtons(titledChart, fileName, pdfOf),
  );
  const key = { curve: curvePart, crash: faultPart, storm: storm.box, size: sizingView.box }[subject];
  const heading = element("h1", {}, story?.question ?? system.question);
  const answer = element("div", { class: "answer" }, heading, storyView?.box ?? null, problem, key);
  if (isEmbedded) {
    const link = { href: exploreUrl(stateText(state)), target: "_blank" };
    document.body.append(
      element("main", { class: "embedded" }, answer, element("a", link, "Change the values in Protolab")),
    );
    return;
  }
  if (key !== curvePart) curvePart.prepend(element("h2", {}, system.question));
  const saveTable = tableButtons(() => savedTable(state, points), fileName);
  const sections = [
    curvePart,
    save,
    table,
    saveTable,
    sizingView.box,
    messagePart,
    storm.box,
    faultPart,
    note,
  ];
  const more = element("div", { class: "more" }, ...sections.filter((section) => section !== key));
  const open = (next: ExploreState): void => location.assign(exploreUrl(queryFor(next)));
  const controls = controlPanel(systems, { state: () => state, change, open, complain });
  atControl.watch(controls);
  document.body.append(
    navigationBar("explore"),
    element("main", { class: "explore" }, answer, controls, more),
  );
  restoreFocus();
}

document.title = `${system.title} · Protolab`;
animation.box.hidden = !hasMessages;
timeLine.box.hidden = system.crashes === null;
sizingView.box.hidden = system.axis !== "rate" || sizeKnob(system) === undefined;
timeLine.name(system.crashes?.what ?? "node");
storm.fill(state);
// A published page includes a prerendered chart. Show it until the worker draws a new one.
const first = document.getElementById("first");
figure.append(...(first?.querySelectorAll(".figure svg") ?? []));
first?.remove();
layOut();
// A crash is shown first, because the full curve can take seconds.
requestTimeLine();
curve.request("sketch");
curve.request("curve");
sizingView.show(state);
addEventListener("resize", () => {
  drawPoints();
  if (failure !== null) return;
  requestTimeLine();
  storm.follow(state);
});
