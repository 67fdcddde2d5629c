/** Renders a terminal emulator's screen as SVG, with characters, colours, bold, dim, reverse video and the cursor. Many screens make a loop. */

const WIDTH = 8.4
const HEIGHT = 17
const SIZE = 14
const MARGIN = 8
/** A loop shows its last screen at its start and at its end, so that its first frame stands alone. */
const LOOP_SECONDS = { first: 3, play: 12, last: 4 }
const grounds = { dark: { ground: '#16181d', ink: '#d8dbe2' }, light: { ground: '#ffffff', ink: '#1f2328' } }
const palette = [
  '#2b2f38',
  '#e5686d',
  '#7fc06e',
  '#e0b453',
  '#6ea4f2',
  '#c586d8',
  '#58b9c4',
  '#c8ccd4',
  '#6b717d',
  '#ff8a8a',
  '#a5e08f',
  '#ffd479',
  '#8fbcff',
  '#e3a6f2',
  '#7fdbe4',
  '#ffffff',
]

const escaped = (text) => text.replace(/[&<>]/g, (char) => ({ '&': '&amp;', '<': '&lt;', '>': '&gt;' })[char] ?? char)

/** Converts a 256-colour index to hex. Indexes from 16 up are a 6×6×6 cube and then greys, the same on every terminal. */
function colourOf(index) {
  if (index < 16) return palette[index]
  const step = (value) => (value === 0 ? 0 : 55 + 40 * value)
  const at = index - 16
  const parts = index >= 232 ? Array(3).fill(8 + 10 * (index - 232)) : [Math.floor(at / 36), Math.floor(at / 6) % 6, at % 6].map(step)
  return `#${parts.map((part) => part.toString(16).padStart(2, '0')).join('')}`
}

function looks(cell, { ground, ink }) {
  const front = cell.isFgDefault() ? ink : colourOf(cell.getFgColor())
  const back = cell.isBgDefault() ? null : colourOf(cell.getBgColor())
  const reversed = cell.isInverse() !== 0
  return {
    front: reversed ? (back ?? ground) : front,
    back: reversed ? front : back,
    bold: cell.isBold() !== 0,
    dim: cell.isDim() !== 0,
  }
}

const pixels = (cells) => Number((cells * WIDTH).toFixed(1))
const isAscii = (chars) => /^[ -~]*$/.test(chars)

/** Groups the cells that look alike. A glyph that a font may lack joins only its own kind, so that its width cannot shift other text. */
function runsOf(line, cols, colours) {
  const runs = []
  for (let x = 0; x < cols; x++) {
    const cell = line?.getCell(x)
    if (cell === undefined || cell.getWidth() === 0) continue
    const [look, chars] = [looks(cell, colours), cell.getChars() || ' ']
    const kind = JSON.stringify([look, isAscii(chars) || chars])
    if (runs.at(-1)?.kind !== kind) runs.push({ ...look, kind, x, cells: 0, text: '' })
    runs.at(-1).cells += cell.getWidth()
    runs.at(-1).text += chars
  }
  return runs
}

function backgroundOf({ back, x, cells }) {
  return back === null ? '' : `<rect x="${pixels(x)}" width="${pixels(cells + 0.04)}" height="${HEIGHT + 0.3}" fill="${back}"/>`
}

/** `textLength` keeps the columns in line in a font of another width. */
function textOf({ front, bold, dim, x, text, cells }, { ink }) {
  const style = `${front === ink ? '' : ` fill="${front}"`}${bold ? ' font-weight="bold"' : ''}${dim ? ' opacity=".62"' : ''}`
  const element = (at, length, words, fit) =>
    `<text x="${pixels(at)}" y="${SIZE}"${length > 1 ? ` textLength="${pixels(length)}"${fit}` : ''}${style}>${escaped(words)}</text>`
  if (!isAscii(text)) return element(x, cells, text, ' lengthAdjust="spacingAndGlyphs"')
  return [...text.matchAll(/\S+(?: \S+)*/g)].map(({ 0: words, index }) => element(x + index, words.length, words, '')).join('')
}

/** Returns the markup of each row, drawn at the top of the picture. */
export function screenRows({ cols, rows, buffer: { active } }, cursorShown = true, theme = 'dark') {
  const colours = grounds[theme]
  const cursor = `<rect x="${pixels(active.cursorX)}" width="${WIDTH}" height="${HEIGHT}" opacity=".55"/>`
  return Array.from({ length: rows }, (_, y) => {
    const runs = runsOf(active.getLine(active.baseY + y), cols, colours)
    return [...runs.map(backgroundOf), ...runs.map((run) => textOf(run, colours)), cursorShown && y === active.cursorY ? cursor : ''].join(
      '',
    )
  })
}

function picture({ cols, rows }, theme, content) {
  const { ground, ink } = grounds[theme]
  const [width, height] = [Math.ceil(cols * WIDTH + 2 * MARGIN), rows * HEIGHT + 2 * MARGIN + 2]
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" xmlns:xlink="http://www.w3.org/1999/xlink" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" font-family="DejaVu Sans Mono, Menlo, Consolas, monospace" font-size="${SIZE}" fill="${ink}">`,
    `<rect width="100%" height="100%" rx="6" fill="${ground}"/>`,
    `<g transform="translate(${MARGIN} ${MARGIN})">`,
    ...content,
    '</g></svg>\n',
  ].join('\n')
}

export function stillSvg(size, rows, theme = 'dark') {
  const content = rows.map((row, y) => `<g transform="translate(0 ${y * HEIGHT})">${row}</g>`)
  return picture(size, theme, content)
}

/** Puts the frames into the loop. It always takes the same time, however slow the machine was. */
function loopOf(frames) {
  const { first, play, last } = LOOP_SECONDS
  const seconds = first + play + last
  const [start, end] = [frames[0], frames.at(-1)]
  const percentAt = (ms) => (100 * (first + (play * (ms - start.ms)) / (end.ms - start.ms))) / seconds
  return { seconds, steps: [{ ...end, percent: 0 }, ...frames.map((frame) => ({ ...frame, percent: percentAt(frame.ms) }))] }
}

/** Returns the keyframes that show a row only while it is on the screen. */
function keyframesOf(steps, isShown) {
  const changes = steps.filter((step, at) => at === 0 || isShown(step) !== isShown(steps[at - 1]))
  return changes.map((step) => `${Number(step.percent.toFixed(2))}%{opacity:${Number(isShown(step))}}`).join('')
}

/** Renders `frames`, each with its time `ms` and its `rows`, as a CSS animation. A viewer that does not play it shows the last frame. */
export function animatedSvg(size, frames, theme = 'dark') {
  const { seconds, steps } = loopOf(frames)
  const [rows, animations] = [[], []]
  const numberIn = (list, item) => (list.includes(item) ? list.indexOf(item) : list.push(item) - 1)
  const uses = steps[0].rows.flatMap((lastRow, y) =>
    [...new Set(steps.map((step) => step.rows[y]))]
      .filter((row) => row !== '')
      .map((row) => {
        const keyframes = keyframesOf(steps, (step) => step.rows[y] === row)
        const style = `style="animation-name:a${numberIn(animations, keyframes)}"`
        return `<use xlink:href="#r${numberIn(rows, row)}" y="${y * HEIGHT}"${row === lastRow ? '' : ' opacity="0"'} ${style}/>`
      }),
  )
  return picture(size, theme, [
    '<style>',
    `use{animation:${seconds}s step-end infinite}`,
    '@media (prefers-reduced-motion:reduce){use{animation:none!important}}',
    ...animations.map((keyframes, at) => `@keyframes a${at}{${keyframes}}`),
    '</style><defs>',
    ...rows.map((row, at) => `<g id="r${at}">${row}</g>`),
    '</defs>',
    ...uses,
  ])
}
