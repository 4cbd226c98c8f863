// SPDX-License-Identifier: Apache-2.0
// Measures labels in the font in which they are drawn, because characters differ in width: Chinese ones most of all.

/** No label is this long, so the rest of a text need not be measured. */
const MAX_LABEL_CHARACTERS = 400;

const pen = /** @type {CanvasRenderingContext2D} */ (document.createElement('canvas').getContext('2d'));

/**
 * @param {string} text
 * @param {string} font as in CSS
 * @returns {number} pixels
 */
export function widthOf(text, font) {
  pen.font = font;
  return pen.measureText(text).width;
}

/**
 * The text, or its beginning and an ellipsis if it is too wide; empty if hardly anything fits.
 *
 * @param {string} text
 * @param {number} width pixels
 * @param {string} font as in CSS
 */
export function fitted(text, width, font) {
  const characters = [...text.slice(0, MAX_LABEL_CHARACTERS)];
  if (text.length <= MAX_LABEL_CHARACTERS && widthOf(text, font) <= width) return text;
  const start = (/** @type {number} */ length) => `${characters.slice(0, length).join('')}…`;
  let [fits, tooLong] = [0, characters.length];
  while (tooLong - fits > 1) {
    const middle = (fits + tooLong) >> 1;
    if (widthOf(start(middle), font) <= width) fits = middle;
    else tooLong = middle;
  }
  return fits < 3 ? '' : start(fits);
}

/**
 * The last place up to `limit` at which a line may end; 0 if there is none. Chinese has no blanks, and may end anywhere.
 *
 * @param {string} text
 * @param {number} limit
 */
function endOfLine(text, limit) {
  const breaks = text.slice(0, limit + 1).matchAll(/(?= )|(?<=\p{sc=Han})(?![，。：；）”])|(?=\p{sc=Han})/gu);
  return [...breaks].findLast(({ index }) => index <= limit)?.index ?? 0;
}

/**
 * The text in at most `maxLines` lines, which end between two words. Only the last one can be cut off.
 *
 * @param {string} text
 * @param {number} width pixels
 * @param {string} font as in CSS
 * @param {number} maxLines
 * @returns {string[]}
 */
function linesOf(text, width, font, maxLines) {
  const line = fitted(text, width, font);
  if (line === text || line === '' || maxLines === 1) return [line];
  const end = endOfLine(text, line.length - 1);
  if (end === 0) return [line];
  return [text.slice(0, end), ...linesOf(text.slice(end).trimStart(), width, font, maxLines - 1)];
}

/**
 * Like `fitted`, but a stored value that is cut off keeps its end, because that is where an Append changes it.
 *
 * @param {string} text
 * @param {number} width pixels
 * @param {string} font as in CSS
 */
function fittedWithEndOfValue(text, width, font) {
  const line = fitted(text, width, font);
  const [, head, value] = /^(.*? = ")([^"]*")/.exec(text) ?? [];
  if (!head || !line.startsWith(head) || line.startsWith(head + value)) return line;
  const ends = [...value].map((_, start, characters) => `${head}…${characters.slice(start).join('')}`);
  return ends.find((end) => widthOf(end, font) <= width) ?? line;
}

/**
 * The text in at most `maxLines` lines. If it is too long, the words before its `point` make room for that.
 *
 * @param {string} text
 * @param {string} point a part of the text; may be empty
 * @param {number} width pixels
 * @param {string} font as in CSS
 * @param {number} maxLines
 * @returns {string[]}
 */
export function wrapped(text, point, width, font, maxLines) {
  const lines = linesOf(text, width, font, maxLines);
  const start = text.lastIndexOf(point);
  if (start <= 0 || lines.join('').replaceAll(' ', '').includes(point.replaceAll(' ', ''))) return lines;
  const ending = fitted(text.slice(start) === point ? point : `${point} …`, width, font);
  const before = text.slice(0, start).replace(/[ ·]+$/, '');
  const first = linesOf(before, width, font, maxLines).slice(0, maxLines - 1);
  const rest = first.reduce((left, line) => left.slice(line.length).trimStart(), before);
  const bridge = rest && fittedWithEndOfValue(`${rest} ·`, width - widthOf(` ${ending}`, font), font);
  if (rest && !bridge && first.length) first.push(fitted(`${first.pop()} ${rest}`, width, font));
  return [...first, bridge ? `${bridge} ${ending}` : ending];
}
