/** Samples the blocked and impaired links, each with a text label. */
import type { ImpairedLink, SampleEvent } from '../../../events/event-types.ts'
import type { NetworkPlan } from '../../../network/fault-plan.ts'
import type { LinkRules } from '../../../network/types.ts'
import { formatShortDecimal } from '../../../util/short-decimal.ts'

/** Limit on links per sample. High enough to draw any partition of 100 nodes, which have 9,900 links plus those of clients. */
const MAX_LINKS = 12_000

export class LinkFaultSampler {
  #lastPlanKey = ''

  /** Returns all impaired links, or null if nothing changed since the last sample. */
  sample(plan: NetworkPlan): Extract<SampleEvent, { type: 'links' }> | null {
    // Scanning all links is quadratic, so do it only if the plan's description or its endpoints changed.
    const planKey = plan.endpoints.length === 0 ? '' : [...plan.describe(), plan.endpoints.join()].join('\n')
    if (planKey === this.#lastPlanKey) return null
    const first = this.#lastPlanKey === ''
    this.#lastPlanKey = planKey
    const links = impairedLinks(plan)
    return first && links.length === 0 ? null : { type: 'links', bent: links }
  }
}

function impairedLinks(plan: NetworkPlan): readonly ImpairedLink[] {
  if (plan.describe().length === 0) return []
  const links: ImpairedLink[] = []
  for (const from of plan.endpoints) {
    for (const to of plan.endpoints) {
      const rules = plan.rules(from, to)
      const words = describeLinkRules(rules)
      const effects = rules.cut ? {} : { held: rules.hold, loss: rules.loss }
      if (words !== null && links.length < MAX_LINKS) links.push({ from, to, cut: rules.cut, words, ...effects })
    }
  }
  return links
}

export function describeLinkRules(rules: LinkRules): string | null {
  if (rules.cut) return rules.reset === true ? 'disconnected' : 'cut'
  const { hold, delayMs, jitterMs, shape, loss, duplicate, reorder, corrupt, rate } = rules
  const words = [
    ...(hold ? ['held'] : []),
    ...(delayMs > 0 || jitterMs > 0
      ? [`${formatShortDecimal(delayMs)} ms${jitterMs > 0 ? ` ± ${formatShortDecimal(jitterMs)}` : ''}${shape === 'exp' ? ' exp' : ''}`]
      : []),
    ...percentLabel(loss, 'loss'),
    ...percentLabel(duplicate, 'dup'),
    ...percentLabel(reorder, 'reorder'),
    ...percentLabel(corrupt, 'corrupt'),
    ...(rate > 0 ? [formatBitRate(rate)] : []),
  ]
  return words.length === 0 ? null : words.join(', ')
}

function percentLabel(probability: number, label: string): readonly string[] {
  return probability > 0 ? [`${formatShortDecimal(probability * 100)} % ${label}`] : []
}

function formatBitRate(bytes: number): string {
  const bits = bytes * 8
  if (bits >= 1e6) return `${formatShortDecimal(bits / 1e6)} mbit/s`
  return bits >= 1e3 ? `${formatShortDecimal(bits / 1e3)} kbit/s` : `${formatShortDecimal(bits)} bit/s`
}
