/** Finds and reads the file of a figure. A lab may come from a stranger, so it must not make its user publish any other file. */

import { existsSync, realpathSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { unescape as decodePercents } from 'node:querystring'
import { readBounded } from '../../util/io/bounded-read.ts'
import { decodeText, TextDecodingError } from '../../util/io/text-decoding.ts'

export const FIGURE_BYTES = { each: 2_000_000, total: 10_000_000 } as const

export const FIGURE_PROBLEMS = {
  url: "it is a URL, and the page loads nothing. Save the image in the lab's folder, and name that file",
  outside: "it is outside the lab's folder. Copy it into that folder",
  missing: "there is no such file. Give its path from the lab's folder",
  unreadable: 'the file cannot be read. Check its permissions',
  notImage: 'the file is not an SVG, PNG, JPEG, GIF or WebP image. Export it in one of these formats',
  noNamespace: 'browsers cannot draw it. Add xmlns="http://www.w3.org/2000/svg" to its <svg> tag',
  tooLarge: `it has over ${FIGURE_BYTES.each / 1e6} MB. Scale it down`,
  pageFull: `the figures have over ${FIGURE_BYTES.total / 1e6} MB together. Scale them down, or put fewer labs into one page`,
} as const

export type FigureProblem = keyof typeof FIGURE_PROBLEMS

export interface FigureFile {
  /** The absolute path, without symbolic links. */
  readonly path: string
  readonly bytes: number
}

/** Resolves `source` from `labFolder`. The file must lie below that folder or one of `otherFolders`, also after following links. */
export function findFigure(source: string, labFolder: string, otherFolders: readonly string[]): FigureFile | FigureProblem {
  // A scheme of one letter is a Windows drive.
  if (/^(?:[a-z][a-z\d+.-]+:|[/\\]{2})/i.test(source)) return 'url'
  const folders = [labFolder, ...otherFolders].flatMap((folder) => [resolve(folder), realpathSync(folder)])
  const isInside = (path: string): boolean => folders.some((folder) => `${path}/`.startsWith(join(folder, '/')))
  const asUrl = decodePercents(source.replace(/[?#].*/s, '')).replaceAll('\\', '/')
  if (!isInside(resolve(labFolder, asUrl))) return 'outside'
  // Files that come from macOS may have decomposed accents in their names.
  const spellings = [asUrl, asUrl.normalize('NFC'), asUrl.normalize('NFD'), source]
  const found = spellings.map((name) => resolve(labFolder, name)).find((path) => isInside(path) && existsSync(path))
  if (found === undefined) return 'missing'
  const path = realpathSync(found)
  if (!isInside(path)) return 'outside'
  const stats = statSync(path)
  if (!stats.isFile()) return 'notImage'
  return stats.size > FIGURE_BYTES.each ? 'tooLarge' : { path, bytes: stats.size }
}

/** The first bytes of each raster format, read as Latin-1. */
const SIGNATURES = { png: /^\x89PNG\r\n/, jpeg: /^\xff\xd8\xff/, gif: /^GIF8[79]a/, webp: /^RIFF.{4}WEBP/s }

/** The content decides the image's type, whatever the file's extension is. */
export function readFigure(path: string): { readonly dataUrl: string } | FigureProblem {
  try {
    const bytes = readBounded(path, FIGURE_BYTES.each)
    const type = Object.entries(SIGNATURES).find(([, signature]) => signature.test(bytes.toString('latin1', 0, 12)))?.[0]
    // Only the markup is read here. The browser gets the bytes, and decodes them as the XML declaration says.
    const problem = type === undefined ? whyNotSvg(decodeText(bytes, { fatal: false })) : null
    return problem ?? { dataUrl: `data:image/${type ?? 'svg+xml'};base64,${bytes.toString('base64')}` }
  } catch (error) {
    return error instanceof TextDecodingError ? 'notImage' : 'unreadable'
  }
}

/** Matches each thing that may precede the root element: white space, comments, declarations, and the end of a DOCTYPE's subset. */
const XML_PROLOG = /\s+|<!--.*?(?:-->|$)|<[?!][^<>]*>?|\]\s*>/gsy

function whyNotSvg(text: string): FigureProblem | null {
  const root = /^<(?:\w+:)?svg(?=[\s/>])[^<]*/.exec(text.replace(XML_PROLOG, ''))?.[0]
  if (root === undefined) return 'notImage'
  return /^<\w+:|\sxmlns\s*=/.test(root) ? null : 'noNamespace'
}
