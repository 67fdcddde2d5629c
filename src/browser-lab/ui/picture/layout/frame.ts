/** Divides the picture's box into the stage with the cluster, the answers below it, the panel with the data, and the footer. */
import type { PicturePanel } from '../../../../protocol/public/types.ts'
import type { PictureScene } from '../../../messages.ts'
import { type Box, clamp, type Size } from '../geometry.ts'

/** `own` stands for the panels of a mode's picture, and `main` for those that are its focus. */
export type PanelKind = 'own' | 'main' | 'logs' | 'ring' | 'versions' | 'tasks' | 'drawn' | 'none'

export interface Frame {
  /** The font size, from which all other sizes follow. */
  readonly em: number
  readonly stage: Box
  readonly answers: Box
  readonly panel: Box
  readonly footer: Box
  /** The number of a step's commands that the footer has room for. */
  readonly footerLines: number
  readonly isPanelBeside: boolean
}

/** The optional parts below the cluster. */
export interface Margins {
  readonly hasAnswers: boolean
  readonly hasLines: boolean
}

/** The number of a step's commands that a tall footer has room for, and one of the usual height. */
export const FOOTER_LINES = 6
const USUAL_FOOTER_LINES = 2

const MIN_EM = 12
const MIN_STAGE_EM = 17
const ANSWERS_EM = 3.4
const FOOTER_EM = { usual: 2.5, withLines: 5.9 }
const MIN_FOOTER_PX = 38
/** A lower picture needs its height for the cluster. */
const MIN_HEIGHT_WITH_TALL_FOOTER_EM = 17
const STRIP_PX = 50
/** A lower panel needs all its room. */
const MIN_PANEL_BELOW_STRIP_PX = 160
/** The other panels have a row or a mark for each server. */
const PANELS_WITH_STRIP: readonly PanelKind[] = ['own', 'main', 'tasks', 'drawn']
/** The share of the width that a panel beside the cluster gets. */
const PANEL_SHARES: Partial<Record<PanelKind, number>> = { main: 0.6, drawn: 0.5, tasks: 0.5, logs: 0.42, ring: 0.42 }

/** Once a key has versions, they take the ring's room, unless a lesson is about the ring. */
export function panelKindOf({ nodes, ring, keys, copies, tasks, picture, drawn = [] }: PictureScene, wantsRing = false): PanelKind {
  if (picture?.panels?.length) return picture.focus === 'panels' ? 'main' : 'own'
  if (nodes.some(({ strip }) => strip !== null)) return 'logs'
  const hasVersions = Object.values(copies?.versions ?? {}).some(({ length }) => length > 0)
  if (ring !== null || keys.length > 0) return hasVersions && !wantsRing ? 'versions' : 'ring'
  if (tasks !== null) return 'tasks'
  return drawn.length > 0 && (picture === undefined || picture.mistake !== undefined) ? 'drawn' : 'none'
}

/** Whether the panel has more to say than the cluster, so that a cramped picture shows it first. */
export function hasMainContent({ picture, copies }: PictureScene, kind: PanelKind): boolean {
  if (kind === 'versions') return Object.values(copies?.versions ?? {}).some(({ length }) => length > 1)
  const isFilled = ({ rows = [], tree = [] }: PicturePanel): boolean => tree.length > 1 || rows.some(({ items }) => items.some(Boolean))
  return kind === 'main' && picture?.panels?.some(isFilled) === true
}

/** Whether the box is too small to show the cluster and the panel together. */
export function isCramped({ width, height }: Size): boolean {
  return width < 560 && height < 380
}

/** Fills a cramped box with the cluster or with the panel. The room above the panel is for a strip with the servers. */
export function crampedFrameOf({ width, height }: Size, hasAnswers: boolean, kind: PanelKind): Frame {
  const footer = { x: 0, y: height - MIN_FOOTER_PX, width, height: MIN_FOOTER_PX }
  const answers = { x: 0, y: footer.y - ANSWERS_EM * MIN_EM, width, height: ANSWERS_EM * MIN_EM }
  const stage = { x: 0, y: 0, width, height: hasAnswers ? answers.y : footer.y + 4 }
  const stripHeight = PANELS_WITH_STRIP.includes(kind) && footer.y - STRIP_PX >= MIN_PANEL_BELOW_STRIP_PX ? STRIP_PX : 0
  // A lower stage keeps its proportions, so that the nodes do not overlap.
  return {
    em: Math.min(MIN_EM, stage.height / MIN_STAGE_EM),
    stage,
    answers,
    panel: { x: 0, y: stripHeight, width, height: footer.y - stripHeight },
    footer,
    footerLines: 0,
    isPanelBeside: false,
  }
}

/** `rows` is the number of rows that the panel would like to show. */
export function frameOf(
  { width, height }: Size,
  kind: PanelKind,
  rows: number,
  margins: Margins = { hasAnswers: true, hasLines: false },
): Frame {
  const { hasAnswers, hasLines } = margins
  const em = clamp(Math.min(width / 46, height / 35), MIN_EM, 30)
  const isFooterTall = hasLines && height >= MIN_HEIGHT_WITH_TALL_FOOTER_EM * em
  const body = height - Math.max(MIN_FOOTER_PX, (isFooterTall ? FOOTER_EM.withLines : FOOTER_EM.usual) * em)
  // A mode's own view and a job's grid are made for a terminal, so they need a wide panel.
  const isText = kind === 'drawn' || kind === 'tasks'
  const isPanelBeside = kind !== 'none' && width > (isText ? 1.75 : 1.1) * height
  const panelWidth = isPanelBeside ? Math.round(width * (PANEL_SHARES[kind] ?? (width > 1.6 * height ? 0.42 : 0.38))) : width
  const wanted = kind === 'none' ? 0 : kind === 'ring' || kind === 'versions' ? 15 * em : (rows * 1.45 + 1.4) * em
  const panelHeight = isPanelBeside ? body : Math.round(Math.min(wanted, (kind === 'main' ? 0.42 : height < 480 ? 0.29 : 0.33) * height))
  const stage = {
    x: 0,
    y: 0,
    width: isPanelBeside ? width - panelWidth : width,
    height: body - (hasAnswers ? ANSWERS_EM * em : 0) - (isPanelBeside ? 0 : panelHeight),
  }
  return {
    em,
    stage,
    answers: { ...stage, y: stage.height, height: ANSWERS_EM * em },
    panel: { x: width - panelWidth, y: body - panelHeight, width: panelWidth, height: panelHeight },
    footer: { x: 0, y: body, width, height: height - body },
    footerLines: isFooterTall ? FOOTER_LINES : USUAL_FOOTER_LINES,
    isPanelBeside,
  }
}

/** A mode's own view changes its length all the time, so it gets one of two sizes, and the cluster rarely moves. */
export function panelRowsOf(scene: PictureScene): number {
  if (scene.picture?.panels?.length) return 12
  const logs = scene.nodes.flatMap(({ strip }) => strip ?? [])
  if (logs.length > 0) return logs.length + new Set(logs.map(({ name }) => name)).size + (scene.parts === null ? 0 : 2)
  return ((scene.tasks?.grid ?? scene.drawn)?.length ?? 0) > 5 ? 10 : 5
}
