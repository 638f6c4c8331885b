/** Replaces a result's own plots and exports, and the upgrade of calibrations, in Explore, which draws its own figures. */
import { needsNode } from "../../core/needs-node.ts";

const unavailable = needsNode("a result's view or a calibration");

export const NUMERIC_X_KEYS: readonly string[] = [];

export {
  unavailable as againstMetric,
  unavailable as attributionTable,
  unavailable as capacitiesOf,
  unavailable as closedFormsHtml,
  unavailable as closedFormsLatex,
  unavailable as closedFormsMarkdown,
  unavailable as closedFormsText,
  unavailable as comparisonTable,
  unavailable as drawnOf,
  unavailable as fitsWhole,
  unavailable as ignoredSettingNotes,
  unavailable as latencyThroughputPlot,
  unavailable as latexTable,
  unavailable as outlastsOverload,
  unavailable as panelLabels,
  unavailable as releasedSettings,
  unavailable as resultJson,
  unavailable as scalingPlot,
  unavailable as shownClosedForms,
  unavailable as studyNotes,
  unavailable as studyPlot,
  unavailable as studySource,
  unavailable as studyTable,
  unavailable as sweepPlot,
  unavailable as tailPlot,
  unavailable as wordsOf,
};
