/** Compares what a card's words point at with what the page draws beside the card. */
import { columnsOf } from '../../../src/browser-lab/diagram/columns.ts'
import { drawnRunOf, eventsIn } from '../../../src/browser-lab/diagram/drawn-run.ts'
import type { RunEvent } from '../../../src/browser-lab/diagram/run-event.ts'
import type { LessonView } from '../../../src/browser-lab/lesson/lesson-view.ts'
import type { RichText } from '../../../src/browser-lab/lesson/rich-text.ts'
import { isDiagram } from '../../../src/browser-lab/lesson/show-comment.ts'
import type { Moment, PictureScene } from '../../../src/browser-lab/messages.ts'
import { clientsOf } from '../../../src/browser-lab/ui/picture/answers.ts'
import { isOfSubject, sceneOfSubject } from '../../../src/browser-lab/ui/picture/card-subject.ts'
import { panelKindOf } from '../../../src/browser-lab/ui/picture/layout/frame.ts'
import { seatingOf } from '../../../src/browser-lab/ui/picture/layout/seating.ts'
import type { Animation } from '../../../src/browser-lab/ui/picture/motion/animation.ts'
import { marksOf } from '../../../src/browser-lab/ui/picture/motion/message-marks.ts'
import { verdictOf } from '../../../src/browser-lab/ui/status/verdict.ts'

/** What the page has been sent when a card is at rest. */
export interface RestingCard {
  readonly view: LessonView
  readonly moment: Moment
  readonly scene: PictureScene
  readonly log: readonly RunEvent[]
  /** It has followed the step's frames, so it may still lag behind `moment`, as in the page. */
  readonly animation: Animation
}

/** The cluster's room on a laptop, and its font size. */
const STAGE = { width: 900, height: 480 }
const EM = 18

/** The words with which a card points at a part of the screen. */
const PARTS = {
  verdict: /\bverdict\b|[✗✓] at the top/i,
  health: /\bstate of the store\b|\bbadge\b/i,
  panel: /\bpanel\b|\bthe table has\b|\beach box\b|\b(?:watch|look at) the (?:logs?|ring|table|column)\b/i,
  terms: /\bterm\. every server shows\b|\b(?:watch|look at) the terms?\b/i,
  timers: /\belection timer\b|\bthe timers\b/i,
  diagram: /\bdiagram\b/i,
  vectors: /\bcompare the vector clocks\b/i,
  controls: /\bslider\b|\bcommand line\b/i,
  'mode buttons': /\bbuttons switch\b/i,
  data: /\blook at the pairs\b/i,
  'a message': /\bon (?:its|their) way\b/i,
}
const INSTRUCTION = /^(?:click|tap|press|drag|watch|look|compare)\b/i
const IN_ROUND = /\b[Ii]n (round \d+)/g
const ID = /\b[bcnqtv]\d{1,2}\b/g

/** Returns the things that the card points at, but that are not drawn. */
export function missingFrom(card: RestingCard): string[] {
  const wanted = [...new Set(wantedBy(card))]
  const drawn = isDiagram(card.view.direction.views) ? drawnInDiagram(card) : drawnInCluster(card)
  const shown = [...drawn, ...shownAround(card.view)]
  return wanted.filter((thing) => !shown.includes(thing))
}

function wantedBy({ view, moment, scene, log }: RestingCard): string[] {
  const captions = view.steps?.map(({ caption }) => caption ?? []) ?? []
  const texts = [view.text, view.question?.text ?? [], ...captions]
  const words = texts.map(plainText).join('\n')
  const labels = new Set(log.flatMap((event) => (event.kind === 'send' ? event.label.split(' ')[0] : [])))
  const messages = texts.flatMap(codeIn).filter((code) => labels.has(code))
  const parts = Object.entries(PARTS).flatMap(([part, pattern]) => (pattern.test(words) ? part : []))
  // An instruction that matches no entry of PARTS is reported, so that the table cannot fall behind the lessons.
  const unknown = words
    .split(/\n|(?<=[.?!:]) /)
    .filter((sentence) => INSTRUCTION.test(sentence) && !Object.values(PARTS).some((pattern) => pattern.test(sentence)))
  // The page adds "Click the ✗" to the last card of such a run.
  const hasPlannedViolation = view.kind === 'end' && moment.lessonEnd?.passed === true && verdictOf(scene) === 'invalid'
  return [
    ...(words.match(ID) ?? []),
    ...[...words.matchAll(IN_ROUND)].map(([, round]) => round),
    ...messages.map((name) => `message ${name}`),
    ...parts,
    ...unknown,
    ...(hasPlannedViolation ? ['verdict'] : []),
    ...(view.direction.namesData ? ['data'] : []),
  ]
}

function shownAround({ direction, otherModes }: LessonView): string[] {
  const parts = (['verdict', 'health', 'controls'] as const).filter((part) => !direction.hidden.includes(part))
  return [...parts, ...(otherModes.length > 0 ? ['mode buttons'] : [])]
}

function drawnInDiagram({ view: { period, direction }, moment, scene, log }: RestingCard): string[] {
  const shownPeriod = { ...period, untilMs: Math.min(period.untilMs, moment.stillMs ?? moment.atMs) }
  const cluster = scene.nodes.map(({ id }) => id)
  const { messages } = drawnRunOf(log, shownPeriod, false)
  return ['diagram', ...direction.views, ...columnsOf(eventsIn(log, period), cluster), ...messageNames(messages)]
}

function drawnInCluster({ view: { direction }, animation, scene: whole }: RestingCard): string[] {
  const scene = sceneOfSubject(whole, direction)
  const clients = clientsOf([], scene).filter((id) => isOfSubject(id, direction))
  const seating = seatingOf(scene, clients, STAGE, EM)
  // The messages of speed 1 are only a sample, which a card at rest does not draw.
  const marks = scene.slowMotion === undefined ? [] : marksOf(animation.flights, animation.nowNs, seating, false)
  const lacksNamedPanel = direction.panels.length > 0 && !scene.picture?.panels?.length
  const hasPanel = !direction.hidden.includes('data') && !lacksNamedPanel && panelKindOf(scene, direction.wantsModeView) !== 'none'
  const hasItems = scene.nodes.some(({ id }) => scene.picture?.nodes?.[id]?.holds?.length)
  const parts = {
    panel: hasPanel,
    data: hasPanel || hasItems,
    terms: !direction.hidden.includes('terms'),
    timers: !direction.hidden.includes('timers') && animation.timers.length > 0,
  }
  return [
    ...seating.processes.keys(),
    ...seating.clients.keys(),
    ...(scene.picture?.caption?.match(/round \d+/g) ?? []),
    ...messageNames(marks.map(({ flight }) => flight).filter(({ isRoutine }) => !isRoutine)),
    ...Object.entries(parts).flatMap(([part, isDrawn]) => (isDrawn ? part : [])),
  ]
}

function messageNames(messages: readonly { readonly label: string }[]): string[] {
  return messages.flatMap(({ label }) => ['a message', `message ${label.split(' ')[0]}`])
}

function plainText(text: RichText): string {
  const textOf = (node: RichText[number]): string => {
    if (typeof node === 'string') return node
    if (node.kind === 'term') return node.text
    const inside = 'children' in node ? plainText(node.children) : ''
    return node.kind === 'p' || node.kind === 'li' ? `${inside}\n` : inside
  }
  return text.map(textOf).join('')
}

function codeIn(text: RichText): string[] {
  return text.flatMap((node) => {
    if (typeof node === 'string' || !('children' in node)) return []
    return node.kind === 'code' ? plainText(node.children) : codeIn(node.children)
  })
}
