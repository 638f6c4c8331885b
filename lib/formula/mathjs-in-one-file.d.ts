/** The single-file build of mathjs ships no types. It has the same exports as the main package. */
declare module "mathjs/lib/browser/math.js" {
  const mathjs: typeof import("mathjs");
  export = mathjs;
}
