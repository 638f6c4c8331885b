/** Exports the message animation as a WebM video, a GIF, or a PNG of the current frame. */
import { gif } from "../../gif.ts";
import { download } from "../outputs/save-figure.ts";
import { drawScene } from "./drawing.ts";
import type { Scene } from "./scene.ts";

const VIDEO_TYPE = "video/webm";
/** The duration of a GIF in seconds, and its frame rate. */
const SECONDS = 6;
const FRAME_RATE = 10;
const SIZE = [640, 420] as const;

export const canRecordVideo = (): boolean =>
  typeof MediaRecorder !== "undefined" && MediaRecorder.isTypeSupported(VIDEO_TYPE);

/** Starts recording a canvas. Returns a function that stops the recording and downloads the video. */
export function recordVideo(canvas: HTMLCanvasElement): () => void {
  const parts: Blob[] = [];
  const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: VIDEO_TYPE });
  recorder.addEventListener("dataavailable", ({ data }) => parts.push(data));
  recorder.addEventListener("stop", () => download(new Blob(parts, { type: VIDEO_TYPE }), "messages.webm"));
  recorder.start();
  return () => recorder.stop();
}

export function saveFrame(canvas: HTMLCanvasElement): void {
  canvas.toBlob((content) => {
    if (content !== null) download(content, "messages.png");
  }, "image/png");
}

/**
 * Renders the animation from simulated time `from` onward, and downloads it as a GIF.
 *
 * @param next returns the simulated time after the given number of seconds of playback
 * @param colours the foreground and background colors
 */
export async function saveGif(
  scene: Scene,
  from: number,
  next: (time: number, seconds: number) => number,
  colours: readonly [string, string],
): Promise<void> {
  const canvas = document.createElement("canvas");
  [canvas.width, canvas.height] = SIZE;
  const context = canvas.getContext("2d", { willReadFrequently: true });
  if (context === null) return;
  const frames: Uint8ClampedArray[] = [];
  for (
    let time = from;
    frames.length < SECONDS * FRAME_RATE && time < scene.trace.to;
    time = next(time, 1 / FRAME_RATE)
  ) {
    drawScene(context, scene, time, SIZE, colours);
    frames.push(context.getImageData(0, 0, ...SIZE).data);
    // Yield, to keep the page responsive.
    await new Promise((resolve) => setTimeout(resolve));
  }
  if (frames.length === 0) return;
  download(new Blob([gif(frames, ...SIZE, 1 / FRAME_RATE)], { type: "image/gif" }), "messages.gif");
}
