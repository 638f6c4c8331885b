/** Replaces the analyses and charts that Explore never uses, so that its worker stays small. */
import { UsageError } from "../../core/errors.ts";

const unavailable = (): never => {
  throw new UsageError("this analysis is not available in Explore; run it in a notebook");
};

export {
  unavailable as attributionPlot,
  unavailable as breakdownPlot,
  unavailable as cdfPlot,
  unavailable as comparisonPlot,
  unavailable as errorMap,
  unavailable as loadPlot,
  unavailable as overview,
  unavailable as timelinePlot,
  unavailable as unsimulatedPlot,
  unavailable as overTime,
  unavailable as timePlot,
  unavailable as sampleRecords,
  unavailable as scoreTable,
  unavailable as printTable,
  unavailable as addMeasurements,
  unavailable as measuredScope,
  unavailable as calibrate,
  unavailable as checkedMeasurement,
  unavailable as compareDesigns,
  unavailable as comparePaired,
  unavailable as simulateDay,
  unavailable as simulateStaged,
  unavailable as stageDay,
  unavailable as deriveFrom,
  unavailable as runWithClosedForms,
  unavailable as explainGap,
  unavailable as findCrossover,
  unavailable as findPlacements,
  unavailable as findSensitivity,
  unavailable as findValidity,
  unavailable as perRequestFrom,
  unavailable as readSpans,
};
