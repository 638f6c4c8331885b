/** Public API: charts and notebooks. */

export type { Chart } from "../charts/chart.ts";
export type { Drawing } from "../charts/drawing.ts";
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
export {
  type AttributionFigureInput,
  type AttributionGroup,
  attributionFigure,
} from "../charts/figures/attribution.ts";
export {
  type CdfFigureInput,
  type CdfSeries,
  cdfFigure,
  type ProbabilityPoint,
} from "../charts/figures/cdf.ts";
export {
  type ComparisonFigureInput,
  type ComparisonPoint,
  comparisonFigure,
} from "../charts/figures/comparison.ts";
export { rectangle } from "../charts/figures/dot-marks.ts";
export { type DotsFigureInput, dotsFigure } from "../charts/figures/dots.ts";
export {
  type HeatmapCell,
  type HeatmapFigureInput,
  type HeatmapValue,
  heatmapFigure,
} from "../charts/figures/heatmap.ts";
export { type PanelsOptions, panels } from "../charts/figures/panels.ts";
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
export {
  type TornadoBar,
  type TornadoEnd,
  type TornadoFigureInput,
  tornadoFigure,
} from "../charts/figures/tornado.ts";
export type { LayoutChanges } from "../charts/layout-changes.ts";
export type { FigureWidth } from "../charts/page-width.ts";
export type { SpaceTimeOptions } from "../charts/space-time/input.ts";
export { type SpaceTimeDiagram, spaceTime } from "../charts/space-time/space-time.ts";
export { staticSvg } from "../charts/svg/svg.ts";
export { displayBundle, displayFigure, inNotebook } from "../notebook/display.ts";
export { installKernel, uninstallKernel } from "../notebook/kernel/spec.ts";
export type { MimeBundle, PlotlyFigure, RichValue } from "../notebook/mime.ts";
export { displayModel, type ShownModel, symbolTable } from "../notebook/model-display.ts";
export { type NotebookRun, runNotebook } from "../notebook/notebook-run.ts";
export { type Provenance, provenance } from "../notebook/report/provenance.ts";
export { notebookReport, type ReportOptions } from "../notebook/report/report.ts";
