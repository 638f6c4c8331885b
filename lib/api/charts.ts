/** Public API: charts and notebooks. */

export type { Chart } from "../charts/chart.ts";
export { RICH_DISPLAY } from "../charts/display-symbols.ts";
export type { Drawing } from "../charts/drawing.ts";
export { findBrowser, NO_BROWSER_HINT } from "../charts/export/browser.ts";
export {
  type ExportJob,
  type ExportResult,
  exportFigures,
  type FigureFormat,
} from "../charts/export/export.ts";
export { figureHtml, standaloneHtml } from "../charts/export/html.ts";
export type { SaveOptions } from "../charts/export/save-figure.ts";
export type { Figure } from "../charts/figure.ts";
export type { FigureText } from "../charts/figure-text.ts";
export * from "../charts/figures/attribution.ts";
export * from "../charts/figures/cdf.ts";
export * from "../charts/figures/comparison.ts";
export * from "../charts/figures/dots.ts";
export * from "../charts/figures/heatmap.ts";
export { type SeriesFigureInput, seriesFigure } from "../charts/figures/series.ts";
export type {
  EstimatePoint,
  KneeInput,
  ModelPoint,
  PanelInput,
  SeriesInput,
  TargetInput,
} from "../charts/figures/series-input.ts";
export {
  type PanelOfMany,
  type SmallMultiplesInput,
  smallMultiples,
} from "../charts/figures/small-multiples.ts";
export * from "../charts/figures/tornado.ts";
export type { LayoutChanges } from "../charts/layout-changes.ts";
export type { FigureWidth } from "../charts/page-width.ts";
export type { SpaceTimeOptions } from "../charts/space-time/input.ts";
export { type SpaceTimeDiagram, spaceTime } from "../charts/space-time/space-time.ts";
export { staticSvg } from "../charts/svg/svg.ts";
export {
  displayBundle,
  displayFigure,
  inNotebook,
  type ProgressDisplay,
  progressDisplay,
} from "../notebook/display.ts";
export { installKernel, kernelSpec, uninstallKernel } from "../notebook/kernel/spec.ts";
export type { EquationSource, ModelEquation, WrittenEquation } from "../notebook/main-equation.ts";
export {
  isPlotlyFigure,
  type MimeBundle,
  type PlotlyFigure,
  type RichValue,
} from "../notebook/mime.ts";
export { displayModel, type ShownModel, symbolTable } from "../notebook/model-display.ts";
export { type NotebookRun, runNotebook } from "../notebook/notebook-run.ts";
export { type Provenance, provenance } from "../notebook/report/provenance.ts";
export { notebookReport, type ReportOptions } from "../notebook/report/report.ts";
export { type Summary, type SummaryDisplay, summaryDisplay } from "../notebook/summary.ts";
