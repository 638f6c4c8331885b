/**
 * Imports mathjs. The built package replaces this file with one that loads mathjs lazily, when the first
 * equation is parsed (`scripts/tools/pack/formulas.ts`).
 *
 * The single-file build is used because the modular build, with about 700 modules, takes ten times as long to
 * load. That would add over a second to every command and kernel start. Worker threads never import models,
 * so they never load mathjs.
 */
/// <reference path="./mathjs-in-one-file.d.ts" />
import mathjs from "mathjs/lib/browser/math.js";

/** Returns the mathjs module. */
export function loadMathjs(): typeof import("mathjs") {
  return mathjs;
}
