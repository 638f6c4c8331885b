/** Finds the texts of a rendered figure that overlap or leave it. */
import type { Figure } from "./figure.ts";
import { staticSvg } from "./svg/svg.ts";
import { plainLines, textWidth } from "./text.ts";

interface TextBox {
  readonly text: string;
  readonly x: readonly [number, number];
  readonly y: readonly [number, number];
}

function boxesIn(svg: string): TextBox[] {
  return [...svg.matchAll(/<text ([^>]*)>(.*?)<\/text>/g)].flatMap(([, attributes, content]) => {
    const value = (name: string): string =>
      new RegExp(`(?:^| )${name}="([^"]*)"`).exec(attributes)?.[1] ?? "";
    const [x, y, size] = ["x", "y", "font-size"].map((name) => Number(value(name)));
    return plainLines(content.replaceAll("</tspan><tspan", "<br><tspan").replaceAll("&quot;", '"')).flatMap(
      (text, line): TextBox[] => {
        const width = textWidth(text, size, value("font-weight") === "bold");
        const start = -width * ({ middle: 0.5, end: 1 }[value("text-anchor")] ?? 0);
        const [top, bottom] = [-0.75, 0.2].map((edge) => size * (1.3 * line + edge));
        if (text === "") return [];
        return value("transform") === ""
          ? [{ text, x: [x + start, x + start + width], y: [y + top, y + bottom] }]
          : [{ text, x: [x + top, x + bottom], y: [y - start - width, y - start] }];
      },
    );
  });
}

/** Describes each collision in the static SVG of a figure, assuming the widest fallback font. */
export const textCollisions = (figure: Figure): string[] => svgCollisions(staticSvg(figure));

/** Like `textCollisions`, for a figure that is already rendered. */
export function svgCollisions(svg: string): string[] {
  const [width, height] = (/viewBox="0 0 (\S+) (\S+)"/.exec(svg) ?? []).slice(1).map(Number);
  const boxes = boxesIn(svg);
  const overlap = (a: readonly number[], b: readonly number[]): boolean =>
    Math.min(a[1], b[1]) - Math.max(a[0], b[0]) > 1;
  return boxes.flatMap(({ text, x, y }, i) => [
    ...(x[0] < -1 || y[0] < -1 || x[1] > width + 1 || y[1] > height + 1
      ? [`"${text}" leaves the figure`]
      : []),
    ...boxes
      .slice(0, i)
      .filter((other) => overlap(x, other.x) && overlap(y, other.y))
      .map((other) => `"${text}" overlaps "${other.text}"`),
  ]);
}
