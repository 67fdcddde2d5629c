/** What `splitbrain page` puts into a page beside the code. */

/** Where the package lies in the worker's files. It is also the working directory. */
export const PACKAGE_FOLDER = '/splitbrain'

/** The ids of the page's elements that hold gzipped data, in Base64. */
export const DATA_IDS = { worker: 'worker-code', content: 'page-content', figures: 'page-figures' } as const

export interface PageContent {
  /** The package's version and a digest of the worker's code, such as `0.3.0-1a2b3c4d`. Links carry it. */
  readonly build: string
  /** The modes that the menu offers. */
  readonly modes: readonly { readonly name: string; readonly summary: string }[]
  /** The lesson that the page opens with; null for a free lab. */
  readonly firstLesson: string | null
  /** The licences of all code in the page. */
  readonly notices: string
  /** The lessons and their index, by their paths in the package. */
  readonly files: Readonly<Record<string, string>>
}

/** A figure and its uses, each with the path as that lesson spells it. Figures are not in `PageContent`, which every worker gets. */
export interface PageFigure {
  readonly dataUrl: string
  readonly uses: readonly { readonly lesson: string; readonly source: string }[]
}
