/** The screen's symbols and their colours. Each symbol has an ASCII fallback, and none relies on colour alone. */
import type { NodeScene } from '../../events/scene/scene.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { HealthState } from '../../protocol/mode.ts'
import { type Span, type Style, span, type Tone } from './styled-text.ts'

/** Each symbol, and its ASCII fallback. */
const GLYPHS = {
  healthy: ['●', '+'],
  degraded: ['◐', '!'],
  unhealthy: ['✗', 'x'],
  starting: ['◌', '~'],
  restarting: ['◌', '~'],
  asleep: ['z', 'z'],
  dead: ['✗', 'x'],
  lead: ['★', '*'],
  seek: ['◇', '?'],
  plain: ['●', 'o'],
  chosen: ['▸', '>'],
  fault: ['▲', '^'],
  undone: ['△', 'v'],
  solid: ['■', '#'],
  hollow: ['□', 'o'],
  lost: ['×', 'X'],
  holds: ['✓', '+'],
  rule: ['─', '-'],
  dot: ['·', '-'],
  moving: ['»', '>'],
  pending: ['…', '~'],
  answer: ['→', '->'],
  prompt: ['❯', '>'],
  failed: ['✗', 'x'],
  unknown: ['?', '?'],
  more: ['↓', 'v'],
  upDown: ['↑↓', 'up/down'],
  leftRight: ['←→', 'left/right'],
} as const

export type GlyphName = keyof typeof GLYPHS

export function glyphFor(name: GlyphName, style: Style): string {
  return GLYPHS[name][style.ascii ? 1 : 0]
}

export const HEALTH_WORST_FIRST: readonly HealthState[] = ['unhealthy', 'degraded', 'healthy']
export const healthTones: Readonly<Record<HealthState, Tone>> = { healthy: 'good', degraded: 'warn', unhealthy: 'bad' }
export const healthBadges: Readonly<Record<HealthState, Tone>> = { healthy: 'good-badge', degraded: 'warn-badge', unhealthy: 'bad-badge' }

export function nodeGlyph(node: Pick<NodeScene, 'state' | 'weight'>): { readonly sign: GlyphName; readonly tone: Tone } {
  switch (node.state) {
    case 'starting':
    case 'restarting':
      return { sign: node.state, tone: 'accent' }
    case 'asleep':
      return { sign: 'asleep', tone: 'warn' }
    case 'dead':
      return { sign: 'dead', tone: 'bad' }
    case 'live':
      return node.weight === 'lead'
        ? { sign: 'lead', tone: 'accent' }
        : node.weight === 'seek'
          ? { sign: 'seek', tone: 'warn' }
          : { sign: 'plain', tone: 'good' }
  }
}

/** Returns the symbol that shows whether an invariant holds. `holds` is null if the invariant has not been evaluated yet. */
export function invariantGlyph(holds: boolean | null, style: Style): Span {
  if (holds === null) return span(glyphFor('dot', style), 'dim')
  return holds ? span(glyphFor('holds', style), 'good') : span(glyphFor('unhealthy', style), 'bad')
}

const hues = ['hue0', 'hue1', 'hue2', 'hue3', 'hue4', 'hue5'] as const

/** Derives a node's colour from its number, so that the colour survives membership changes. */
export function nodeHue(id: EndpointId): Tone {
  return hue(Number(id.slice(1)) - 1)
}

export function hue(number: number): (typeof hues)[number] {
  return hues[((number % hues.length) + hues.length) % hues.length] ?? 'hue0'
}
