/** The glyphs used in lessons, each with an ASCII fallback. */
import type { BlockProgress, StepProgress } from '../../course/lessons/player/state.ts'
import type { Style, Tone } from '../style/styled-text.ts'

export type LessonGlyph = 'passed' | 'failed' | 'unknown' | 'running' | 'waiting' | 'here' | 'ask' | 'answer' | 'more' | 'dot'

const GLYPHS: Readonly<Record<LessonGlyph, readonly [sign: string, ascii: string]>> = {
  passed: ['✓', '+'],
  failed: ['✗', 'x'],
  unknown: ['?', '?'],
  running: ['…', '~'],
  waiting: ['❯', '>'],
  here: ['▸', '>'],
  ask: ['?', '?'],
  answer: ['→', '->'],
  more: ['↓', 'v'],
  dot: ['·', '-'],
}

export function lessonGlyph(name: LessonGlyph, style: Style): string {
  return GLYPHS[name][style.ascii ? 1 : 0]
}

/** Replaces the middle dots and ellipses of built-in messages on an ASCII-only terminal. */
export function withAsciiFallback(text: string, style: Style): string {
  return style.ascii ? text.replaceAll(' · ', ', ').replaceAll('…', '...') : text
}

export const STEP_MARKS: Readonly<
  Record<StepProgress['status'], { readonly sign: LessonGlyph; readonly tone: Tone; readonly words: Tone }>
> = {
  waiting: { sign: 'waiting', tone: 'dim', words: 'dim' },
  running: { sign: 'running', tone: 'accent', words: 'bold' },
  passed: { sign: 'passed', tone: 'good', words: 'plain' },
  failed: { sign: 'failed', tone: 'bad', words: 'bad' },
}

export function blockMark(status: BlockProgress['status'] | undefined): { readonly sign: LessonGlyph; readonly tone: Tone } | null {
  switch (status) {
    case 'passed':
      return { sign: 'passed', tone: 'good' }
    case 'failed':
    case 'environment':
      return { sign: 'failed', tone: 'bad' }
    case 'unknown':
      return { sign: 'unknown', tone: 'warn' }
    case 'running':
      return { sign: 'running', tone: 'accent' }
    case 'skipped':
    case undefined:
      return null
  }
}
