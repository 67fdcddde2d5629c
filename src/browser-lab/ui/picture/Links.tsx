/** The links between the nodes with their faults. */

import type { JSX } from 'preact'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { PictureScene } from '../../messages.ts'
import { coordinates, type Point, shorten } from './geometry.ts'
import { pathOf, placeOn, routeOf } from './layout/routes.ts'
import type { Subject } from './menus.ts'
import { describeLink, type Link, linkOf, sidesOf, stateOfLink } from './network.ts'
import type { Seating } from './seats.ts'

/** With more faulty links than this, their marks would hide the picture. */
const MAX_MARKED = 16
const MAX_CAPTIONED = 4

interface LinksProps {
  readonly scene: PictureScene
  readonly seating: Seating
  open(subject: Subject, at: Point): void
}

export function Links({ scene, seating, open }: LinksProps): JSX.Element {
  const ids = scene.nodes.map(({ id }) => id)
  const sides = sidesOf(scene)
  const sideOf = (id: EndpointId): number => sides.findIndex((side) => side.includes(id))
  const links = [
    ...ids.flatMap((a, at) => ids.slice(at + 1).map((b) => linkOf(scene, a, b))),
    ...[...seating.clients.keys()].flatMap((a) => ids.map((b) => linkOf(scene, a, b))),
  ]
  const inState = (...states: string[]): Link[] => links.filter((link) => states.includes(stateOfLink(link)))
  const impaired = inState('impaired')
  const isBetweenSides = ({ a, b }: Link): boolean => sideOf(a) !== sideOf(b)
  const hasRoom = inState('cut', 'one-way').length <= MAX_MARKED
  // Equal faults on many links are named once.
  const hasCaption = (link: Link): boolean =>
    impaired.length <= MAX_CAPTIONED || impaired.find((other) => wordsOf(other) === wordsOf(link)) === link
  const { links: listed, arrows = [] } = scene.picture ?? {}
  const joins = ({ a, b }: Link, ends: readonly EndpointId[]): boolean => ends.includes(a) && ends.includes(b)
  const isListed = (link: Link): boolean => listed?.some((ends) => joins(link, ends)) ?? (ids.length < 3 || !seating.clients.has(link.a))
  // A link under an arrow takes its clicks. The sides' areas already show a partition, so its other links would only clutter the picture.
  const isDrawn = (link: Link): boolean =>
    isListed(link) ||
    arrows.some(({ from, to }) => joins(link, [from, to])) ||
    (stateOfLink(link) !== 'open' && (listed === undefined || seating.clients.has(link.a) || !isBetweenSides(link)))
  return (
    <g class={ids.length > 7 && listed === undefined ? 'links many' : 'links'}>
      {[...inState('open'), ...impaired, ...inState('cut', 'one-way')].filter(isDrawn).map((link) => (
        <LinkLine
          key={`${link.a} ${link.b}`}
          {...{ link, seating, open }}
          isListed={isListed(link)}
          hasArrowLabel={arrows.some(({ from, to, label }) => Boolean(label) && joins(link, [from, to]))}
          isMarked={stateOfLink(link) === 'impaired' ? hasCaption(link) : hasRoom || !isBetweenSides(link)}
        />
      ))}
    </g>
  )
}

interface LinkLineProps extends Omit<LinksProps, 'scene'> {
  readonly link: Link
  readonly isListed: boolean
  /** Whether an arrow's label takes the middle of the link. */
  readonly hasArrowLabel: boolean
  readonly isMarked: boolean
}

function LinkLine({ link, seating, open, isListed, hasArrowLabel, isMarked }: LinkLineProps): JSX.Element | null {
  const { a, b } = link
  const route = routeOf(seating, a, b)
  if (route === null) return null
  const state = stateOfLink(link)
  const path = pathOf(route)
  const at = placeOn(route, hasArrowLabel ? 0.75 : route.cutAt)
  const degrees = at.degrees + (link.forth?.cut ? 180 : 0)
  const place = `translate(${coordinates(at)}) scale(${seating.em})`
  const onClick = (): void => open({ kind: 'link', a, b }, at)
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: the keyboard reaches a link through the menu of either node.
    <g class={isListed ? 'link' : 'link unlisted'} data-link={`${a}-${b}`} data-state={state} onClick={onClick}>
      <title>{`${a} and ${b}: ${describeLink(link)}`}</title>
      <path class="hit" d={path} />
      <path class="wire" d={path} />
      {isMarked && state === 'cut' && (
        <g transform={`${place} rotate(${degrees})`}>
          <circle class="gap" r="0.5" />
          <path class="cut-mark" d="M-.3 .42L-.06-.42M.06 .42L.3-.42" />
        </g>
      )}
      {isMarked && state === 'one-way' && (
        <g transform={`${place} rotate(${degrees})`}>
          <circle class="badge" r="0.72" />
          <path class="cut-mark" d="M-.42 0H.4M.08-.32L.42 0L.08 .32" />
        </g>
      )}
      {isMarked && state !== 'open' && state !== 'cut' && (
        <text class="halo" x={at.x} y={at.y + (state === 'one-way' ? 1.3 * seating.em : 0)}>
          {state === 'one-way' ? `only ${link.forth?.cut ? `${b} → ${a}` : `${a} → ${b}`}` : shorten(captionOf(link), 28)}
        </text>
      )}
    </g>
  )
}

function wordsOf({ forth, back }: Link): string {
  return (forth ?? back)?.words ?? ''
}

function captionOf(link: Link): string {
  const { a, b, forth, back } = link
  if (forth?.words === back?.words) return wordsOf(link)
  return `${forth === undefined ? `${b} → ${a}` : `${a} → ${b}`} ${wordsOf(link)}`
}
