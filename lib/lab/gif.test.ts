import assert from "node:assert/strict";
import { test } from "node:test";
import { GifReader } from "omggif";
import { randomStreams } from "../core/random/random.ts";
import { gif } from "./gif.ts";

test("a GIF decodes to its original frames, including unchanged pixels", () => {
  const random = randomStreams(1).stream("pictures");
  const width = 120;
  const height = 90;
  const colours = Array.from({ length: 60 }, (_, i) => [8 * (i % 32), 8 * ((7 * i) % 32), 255, 255]);
  const first = Uint8Array.from(
    Array.from(
      { length: width * height },
      () => colours[Math.floor(random.uniform() * colours.length)],
    ).flat(),
  );
  const second = first.slice();
  for (let i = 0; i < 500; i++)
    second.set(colours[Math.floor(random.uniform() * 60)], 4 * Math.floor(random.uniform() * width * height));
  const pictures = [first, second, second, first];

  const file = new GifReader(gif(pictures, width, height, 0.08));
  assert.deepEqual([file.width, file.height, file.loopCount()], [width, height, 0]);
  assert.equal(file.numFrames(), 4);
  const shown = new Uint8Array(4 * width * height);
  for (const [i, picture] of pictures.entries()) {
    assert.equal(file.frameInfo(i).delay, 8);
    file.decodeAndBlitFrameRGBA(i, shown);
    assert.deepEqual(shown, picture, `frame ${i}`);
  }
});
