/** What a client shows: its latest request, the answer to it, and the context that it holds. */
import type { RequestScene } from '../../../events/scene/scene.ts'
import type { Answer } from '../../../lab/answer-types.ts'
import { decodeContext } from '../../../modes/dynamo/client/context-token.ts'
import { formatContext } from '../../../modes/dynamo/view/clock-format.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { PictureScene } from '../../messages.ts'
import { type CaptionLine, heldTexts, labelLine } from './node-look.ts'

/** Returns the captions with the client's answer, from the fullest to the shortest. There are none before its first request. */
export function answerCaptionsOf(id: EndpointId, scene: PictureScene): readonly (readonly CaptionLine[])[] {
  const request = scene.requests?.find(({ client }) => client === id)
  if (request === undefined) return []
  const answer = answerLine(request.answer as Answer | null)
  const choices = [[requestLine(request), answer, ...contextLine(request)], [answer, ...contextLine(request)], [answer]]
  return choices.map((lines) => [...labelLine(id, scene), ...lines])
}

export function accessibleClientName(id: EndpointId, scene: PictureScene): string {
  const [lines = labelLine(id, scene)] = answerCaptionsOf(id, scene)
  return [id, 'client', ...lines.map(({ text }) => text), ...heldTexts(id, scene)].join(', ')
}

function requestLine({ f, key = '', value = '' }: RequestScene): CaptionLine {
  return { text: `${f} ${key} ${value}`.trim(), short: `${f} ${key}`.trim(), tone: 'dim' }
}

/** Under last-writer-wins a context is always empty, and is not shown. */
function contextLine({ key = '', answer }: RequestScene): readonly CaptionLine[] {
  const { causality } = decodeContext(key, (answer as Answer | null)?.context ?? '') ?? {}
  if (causality === undefined || Object.keys(causality.clock).length + causality.dots.length === 0) return []
  const text = formatContext(causality)
  return [{ text: `context ${text}`, short: text, tone: 'plain' }]
}

/** Returns the scene for a lesson that has not introduced clocks yet. */
export function withoutContexts(scene: PictureScene): PictureScene {
  const requests = scene.requests?.map((request) => ({ ...request, answer: request.answer && { ...request.answer, context: undefined } }))
  return { ...scene, ...(requests && { requests }) }
}

/** Returns the number of lines that the clients' captions need. */
export function clientLinesOf({ requests = [] }: PictureScene): number {
  return requests.some((request) => contextLine(request).length > 0) ? 3 : 2
}

function answerLine(answer: Answer | null): CaptionLine {
  if (answer === null) return { text: 'waiting', tone: 'warn' }
  const { status, code, value, siblings = [], isReport } = answer
  if (status === 'unknown' && code === 'timeout') return { text: '→ no answer', short: 'no answer', tone: 'warn' }
  if (status !== 'ok') {
    const text = code === undefined ? status : `${status}: ${code}`
    return { text: `→ ${text}`, short: `→ ${status}`, tone: status === 'unknown' ? 'warn' : 'bad' }
  }
  if (value === undefined || isReport === true || value?.includes('\n')) return { text: '→ ok', tone: 'good' }
  if (siblings.length > 1) return { text: `→ ${siblings.join(' | ')}`, short: `${siblings.length} versions`, tone: 'strong' }
  return { text: `→ ${value ?? 'none'}`, short: value ?? 'none', tone: 'strong' }
}
