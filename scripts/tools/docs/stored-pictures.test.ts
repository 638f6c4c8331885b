/** The manual's pictures and the notebooks' key charts are fit to print. Redraw them after a change of style. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { svgCollisions } from "../../../lib/charts/overlaps.fixture.ts";
import { galleryPictures } from "./gallery.ts";

const read = (name: string): string => readFileSync(`docs/pictures/${name}`, "utf8");
const manual = readdirSync("docs/pictures").filter((name) => name.endsWith(".svg"));
const pictures = [...manual.map((name) => [name, read(name)]), ...galleryPictures()];

test("no caption exceeds 45 words, apart from its caveats and warnings", () => {
  const captions = pictures.flatMap(([name, svg]) =>
    [...svg.matchAll(/<desc class="caption">(.*?)<\/desc>/gs)].map(([, text]) => [name, text]),
  );
  assert.ok(captions.length > pictures.length / 2, `only ${captions.length} pictures carry their caption`);
  assert.deepEqual(
    captions.filter(([, text]) => text.split(" ").length > 45),
    [],
  );
});

test("no text overlaps another or leaves its picture", () => {
  assert.ok(pictures.length > 80);
  assert.deepEqual(
    pictures.flatMap(([name, svg]) => svgCollisions(svg).map((text) => `${name}: ${text}`)),
    [],
  );
});

test("the picture about leases shows Raft with and without them", () => {
  for (const name of ["Raft", "Raft with leases"])
    assert.ok(read("experiments-kinds.svg").includes(`>${name}<`), name);
});

test("a key chart's 12 px text prints at 7.5 pt or more in a column of 3.5 inches", () => {
  const widthOf = (svg: string): number => Number(/viewBox="0 0 (\d+)/.exec(svg)?.[1]);
  const small = [...galleryPictures()].filter(([, svg]) => !((12 * 3.5 * 72) / widthOf(svg) >= 7.5));
  assert.deepEqual(
    small.map(([name]) => name),
    [],
  );
});
