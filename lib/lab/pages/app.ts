/**
 * The script of a notebook app. Moving a slider immediately marks the affected results as out of date, and
 * then recomputes them.
 */

import { messageOf } from "../../core/errors.ts";
import { declaredIn, withValue } from "../cell-parameters.ts";
import { Freshness } from "../freshness.ts";
import type { AppCell, AppData, RanCode } from "../messages.ts";
import { EXAMPLE_PARAMETER } from "./cell-roles.ts";
import { kernelRunner, type RunnerListener, workerRunner } from "./cell-runners.ts";
import { ControlProblem } from "./control-problem.ts";
import { DebouncedTask } from "./debounced-task.ts";
import { element, keyboardScrollable } from "./dom.ts";
import { isPublished } from "./hosting.ts";
import { notebookPath, urlOf } from "./notebook-path.ts";
import { offerOutputs } from "./outputs/page-files.ts";
import { drawPlotlyFigures } from "./outputs/plotly.ts";
import { parameterRows } from "./parameter-rows.ts";
import { mayRun } from "./trust.ts";

/** How long a slider must be still before cells are rerun, in milliseconds. */
const DEBOUNCE_MS = 250;

const data = JSON.parse(document.getElementById("notebook")?.textContent ?? "") as AppData;
const original = data.cells.find(({ isParameters }) => isParameters)?.source ?? "";
const freshness = new Freshness(data.cells.filter(({ hasRun }) => hasRun));
freshness.filesChanged(data.files);
/** Cells without saved outputs. They run as soon as the page loads. */
const unrun = new Set(data.cells.flatMap(({ id, hasRun }) => (hasRun ? [] : [id])));
/**
 * The newest output of each cell. The page keeps showing a cell's previous output until the cell finishes.
 */
const latest = new Map<string, string>();
let cells: readonly AppCell[] = data.cells;

const form = document.querySelector<HTMLFormElement>("main .controls") as HTMLFormElement;
const article = document.querySelector<HTMLElement>("main .article") as HTMLElement;
const status = element("p", { role: "status", class: "verdict" });
const notice = element("div", { class: "notice", role: "alert", hidden: true });
const writtenFor = element("p", { class: "written-for", hidden: true });
const rows = element("div", { class: "rows" });
const atControl = new ControlProblem();
atControl.watch(form);
/** Whether the notice reports that cells cannot run. */
let isLost = false;

const codeOf = (): string => cells.find(({ isParameters }) => isParameters)?.source ?? "";
const sectionOf = (id: string): HTMLElement | null =>
  document.querySelector(`[data-cell="${CSS.escape(id)}"]`);

/** Returns the code of each parameter that differs from its default. */
function changedValues(): Record<string, string> {
  const defaults = new Map(declaredIn(original).map(({ name, value }) => [name, value]));
  const changed = declaredIn(codeOf()).filter(({ name, value }) => defaults.get(name) !== value);
  return Object.fromEntries(changed.map(({ name, value }) => [name, value]));
}

function complain(text: string): void {
  notice.replaceChildren(element("span", {}, text));
  notice.hidden = text === "";
}

const listener: RunnerListener = {
  shown(cell, html) {
    latest.set(cell, html);
    // Show a running study's progress in the status line.
    const progress = [...html.matchAll(/<pre class="result">([^<]*)<\/pre>/g)].at(-1)?.[1];
    if (progress !== undefined && sectionOf(cell)?.classList.contains("running") === true)
      status.textContent = `Computing… ${progress}`;
  },
  restarted: () => freshness.kernelStarted(),
  filesChanged(files) {
    const before = freshness.outOfDate(cells).size;
    freshness.filesChanged(files);
    if (freshness.outOfDate(cells).size !== before) refresh();
  },
  inputs: () => freshness.inputs,
  renamed() {
    const link = element("a", { href: urlOf("/notebook") }, `Edit ${notebookPath()}`);
    document.querySelector("header nav")?.replaceChildren(link);
  },
  lost(why) {
    if (why !== "" || isLost) complain(why);
    isLost = why !== "";
  },
};
const runner = isPublished ? workerRunner(changedValues, listener) : kernelRunner(listener);

/** Marks the results that are out of date. */
function markOutOfDate(): void {
  const old = freshness.outOfDate(cells);
  for (const { id } of cells) {
    const section = sectionOf(id);
    const note = section?.querySelector<HTMLElement>(".old-note");
    const isOld = old.has(id) && section?.querySelector(".outputs")?.innerHTML !== "";
    section?.classList.toggle("old", isOld);
    if (note == null) continue;
    note.hidden = !isOld;
    note.textContent = "Out of date: this cell failed, or ran with other parameter values, code, or files.";
  }
}

/** Marks the results that are out of date, and recomputes them. */
function refresh(): void {
  markOutOfDate();
  if (unrun.size > 0 || freshness.outOfDate(cells).size > 0) recompute.schedule();
}

/** Draws the figures that have no image, and adds the buttons that save outputs. */
function finish(outputs: Element): void {
  offerOutputs(outputs);
  if (!isPublished) void drawPlotlyFigures(outputs).then(() => offerOutputs(outputs));
}

/** @param error the message of the cell's failure, which replaces its stack trace */
function showRun(ran: RanCode, error: string | undefined): void {
  const code = sectionOf(ran.id)?.querySelector("pre.code code");
  if (code && code.textContent !== ran.source) code.textContent = ran.source;
  unrun.delete(ran.id);
  freshness.ran(cells, ran);
  const outputs = sectionOf(ran.id)?.querySelector(".outputs");
  if (outputs != null) {
    outputs.innerHTML = latest.get(ran.id) ?? "";
    if (error !== undefined) outputs.querySelector("pre.error")?.replaceChildren(error);
    finish(outputs);
  }
  markOutOfDate();
}

/** Describes the results once nothing is left to run. */
function verdict(): string {
  if (freshness.outOfDate(cells).size > 0)
    return "Some results are out of date. Reload this page to run the saved code with these values.";
  return article.querySelector("[data-skipped]") === null
    ? "All results are up to date."
    : "The results without a note are up to date.";
}

/** Runs one cell. Returns false if it failed or was interrupted. */
async function run(cell: AppCell): Promise<boolean> {
  const section = sectionOf(cell.id);
  section?.classList.add("running");
  const ran = await runner.run(cell).finally(() => section?.classList.remove("running"));
  if (ran === null) {
    freshness.interrupted(cell.id, cell.source);
    return false;
  }
  showRun(ran, ran.error);
  if (ran.ok !== false) return true;
  status.textContent = `Stopped because a cell failed${ran.error === undefined ? "." : `: ${ran.error}`}`;
  if (ran.error !== undefined && atControl.show(ran.error)) return false;
  if (isPublished)
    complain(
      `This notebook may need features that browsers lack. Run this in a project that has Protolab installed: ${data.command}`,
    );
  section?.scrollIntoView({ block: "nearest" });
  return false;
}

async function compute(): Promise<void> {
  complain("");
  if (!isPublished && !(await mayRun(notice))) return;
  const given = cells;
  // A cell that runs can outdate further ones, for example by reading other files than its saved outputs did.
  const tried = new Set<string>();
  for (;;) {
    const wanted = new Set([...freshness.outOfDate(cells), ...unrun]);
    if ([...wanted].every((id) => tried.has(id))) break;
    for (const id of freshness.toRun(cells, wanted)) {
      status.textContent = "Computing…";
      tried.add(id);
      const cell = cells.find((one) => one.id === id);
      // After another change, the next call starts over.
      if (cells !== given || (cell !== undefined && !(await run(cell)))) return;
    }
  }
  status.textContent = verdict();
}
const recompute = new DebouncedTask(
  () => compute().catch((error) => complain(messageOf(error))),
  DEBOUNCE_MS,
);

/** Warns that the prose describes the original parameter values, and stores the changed values in the URL. */
function showChangedValues(): void {
  const now = changedValues();
  const changed = declaredIn(original).filter(({ name }) => Object.hasOwn(now, name));
  const values = changed.map(({ name, value }) => `${name} = ${value}`).join(", ");
  writtenFor.textContent = `The text describes the results for ${values}. Tables, charts, and findings use the current values.`;
  writtenFor.hidden = changed.length === 0 || article.querySelector("section.text") === null;
  const state = changed.map(({ name }) => `${name}=${encodeURIComponent(now[name])}`).join("&");
  history.replaceState(null, "", `${location.pathname}${location.search}${state === "" ? "" : `#${state}`}`);
}

function change(code: string): void {
  cells = cells.map((cell) => (cell.isParameters ? { ...cell, source: code } : cell));
  atControl.clear();
  markOutOfDate();
  showChangedValues();
  runner.stop();
  recompute.schedule();
}

const fill = (): void => rows.replaceChildren(...parameterRows(original, codeOf, change));

/** Returns the parameters cell with the values from the URL fragment applied. */
function parametersFromUrl(): string {
  const given = new URLSearchParams(location.hash.slice(1));
  return [...given].reduce((code, [name, value]) => withValue(code, name, value), original);
}

const button = (text: string, act: () => void): HTMLElement =>
  element("button", { type: "button", on: { click: act } }, text);
const showCode = element("input", { type: "checkbox", id: "show-code" });
showCode.addEventListener("change", () => {
  for (const code of document.querySelectorAll<HTMLElement>("pre.code")) code.hidden = !showCode.checked;
});
const reset = (): void => {
  change(original);
  fill();
};
form.onsubmit = (event) => event.preventDefault();
const hasParameters = declaredIn(original).length > 0;
const howToAdd = element(
  "p",
  { class: "note" },
  "This app has no sliders yet. In the notebook, write a cell such as ",
  element("code", {}, EXAMPLE_PARAMETER),
  " and choose More, then Mark as parameters. Save it, and reload this page.",
);
form.append(
  hasParameters || isPublished ? rows : howToAdd,
  element(
    "div",
    { class: "actions" },
    ...(hasParameters ? [button("Reset to defaults", reset)] : []),
    element("label", { class: "switch", for: "show-code" }, showCode, "Show code"),
  ),
);
article.prepend(status, notice, writtenFor);
for (const container of document.querySelectorAll<HTMLElement>(".outputs, pre.code"))
  keyboardScrollable(container);
if (parametersFromUrl() !== original) change(parametersFromUrl());
else refresh();
fill();
for (const outputs of article.querySelectorAll(".outputs, section.text")) finish(outputs);
