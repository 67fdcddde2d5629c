/** Collects the figures of a page's labs, each file once. */
import { dirname } from 'node:path'
import { FIGURE_BYTES, FIGURE_PROBLEMS, type FigureProblem, findFigure, readFigure } from './figure-file.ts'
import { type FigureUse, figureUsesIn } from './figure-uses.ts'
import type { PageFigure } from './page-content.ts'

export interface FigureWarning extends FigureUse {
  readonly file: string
  readonly problem: FigureProblem
}

export interface PackedFigures {
  /** By the absolute path of the file. The paths must stay out of the page. */
  readonly figures: ReadonlyMap<string, PageFigure>
  readonly warnings: readonly FigureWarning[]
}

interface LabText {
  readonly lesson: string
  readonly file: string
  readonly text: string
}

/** A figure may lie below its lab's folder, or below one of `namedFolders`, which the user chose to publish. */
export function packFigures(labs: readonly LabText[], namedFolders: readonly string[]): PackedFigures {
  const figures = new Map<string, PageFigure>()
  let totalBytes = 0
  const add = ({ lesson, file }: LabText, source: string): FigureProblem | null => {
    const found = findFigure(source, dirname(file), namedFolders)
    if (typeof found === 'string') return found
    const known = figures.get(found.path)
    const addedBytes = known === undefined ? found.bytes : 0
    if (totalBytes + addedBytes > FIGURE_BYTES.total) return 'pageFull'
    const image = known ?? readFigure(found.path)
    if (typeof image === 'string') return image
    totalBytes += addedBytes
    figures.set(found.path, { dataUrl: image.dataUrl, uses: [...(known?.uses ?? []), { lesson, source }] })
    return null
  }
  const warnings: FigureWarning[] = []
  for (const lab of labs) {
    for (const use of figureUsesIn(lab.text)) {
      const problem = add(lab, use.source)
      if (problem !== null) warnings.push({ ...use, file: lab.file, problem })
    }
  }
  return { figures, warnings }
}

export function formatFigureWarning({ file, line, source, problem }: FigureWarning): string {
  // A data URL can have megabytes.
  const name = source.length > 100 ? `${source.slice(0, 100)}…` : source
  return `${file}:${line}: the figure "${name}" is left out: ${FIGURE_PROBLEMS[problem]}`
}
