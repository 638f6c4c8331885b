/** Finds the names of metrics that have a label, such as `clientLatency(São Paulo)` or `utilization(role=cache (EU))`. */

const enclosing = (inner: string): string => String.raw`\((?:[^()\n]|${inner})*\)`;

/** The pattern of a label with its parentheses. It may hold any text in which parentheses pair up, two levels deep. */
export const LABEL: string = enclosing(enclosing(String.raw`\([^()\n]*\)`));

/** The metrics whose label is a bare name. That of any other begins with `role=` or `node=`. */
const WITH_BARE_LABEL = "commitLatency|clientLatency|fraction|latency|utilization|replicas";

/** The pattern of a metric's name with its label and any statistic. */
export const LABELED_NAME: string = String.raw`(?<![\w.])(?:${WITH_BARE_LABEL}|[A-Za-z][\w.]*(?=\((?:role|node)=))${LABEL}(?:\.\w+)*`;

/** Whether equations can spell a name that has a label. */
export const isSpellable = (name: string): boolean => new RegExp(`^${LABELED_NAME}$`).test(name);
