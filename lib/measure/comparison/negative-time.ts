/** Recognizes overload in a formula without a stability condition. A queue's formula changes its sign at saturation. */
import type { Metric } from "../metrics/metric.ts";

/** Whether a negative prediction of a metric means overload. A slack that the user computes may have any sign. */
export const isDuration = ({ dimension, source, isSigned }: Metric): boolean =>
  dimension === "time" && source !== "column" && isSigned !== true;
