/** The layers that change with every frame: the election timers below the nodes, and the messages above them. */
import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { arcPath, coordinates, type Point } from '../geometry.ts'
import type { Seating } from '../layout/seats.ts'
import type { Subject } from '../menus/menus.ts'
import type { Animation } from './animation.ts'
import { type MessageMark, marksOf } from './message-marks.ts'

/** If nothing may glide, a timer runs out in this many steps. */
const TIMER_STEPS = 8
const LOW_TIMER = 0.2
/** Among more processes than this, messages are drawn smaller. */
const CROWD = 9

interface MotionProps {
  readonly animation: Animation
  readonly seating: Seating
  /** Whether the user prefers reduced motion. */
  readonly isStill: boolean
  /** The key of the message whose menu is open. */
  readonly selected: string | null
  open(subject: Subject, at: Point): void
}

export function Motion({ animation, seating, isStill, selected, open }: MotionProps): JSX.Element {
  useFrames(animation, isStill)
  const { em, size, processes } = seating
  const marks = marksOf(animation.flights, animation.nowNs, seating, isStill)
  return (
    <>
      <svg class="timers" width={size.width} height={size.height} aria-hidden="true">
        {animation.timers.map(([id, exact]) => {
          const seat = processes.get(id)
          if (seat === undefined) return null
          const left = isStill ? Math.ceil(exact * TIMER_STEPS) / TIMER_STEPS : exact
          return (
            <g key={id} class={left < LOW_TIMER ? 'timer low' : 'timer'} data-timer={id} stroke-width={seat.radius * 0.13}>
              <path d={arcPath(seat, seat.radius * 1.16, 0, left)} />
            </g>
          )
        })}
      </svg>
      <svg class="motion" width={size.width} height={size.height} aria-hidden="true">
        {marks.map((mark) => (
          <Message
            key={mark.flight.key}
            mark={mark}
            em={em}
            scale={processes.size > CROWD ? 0.65 : 1}
            isSelected={mark.flight.key === selected}
            open={open}
          />
        ))}
      </svg>
    </>
  )
}

/** Renders again in every animation frame for as long as something moves. */
function useFrames(animation: Animation, isStill: boolean): void {
  const [, setFrameMs] = useState(0)
  const request = useRef<number | null>(null)
  if (isStill) animation.advance(Number.POSITIVE_INFINITY)
  useLayoutEffect(() => {
    if (request.current !== null || !animation.isMoving) return
    let lastMs = performance.now()
    const onFrame = (nowMs: number): void => {
      animation.advance(Math.max(0, nowMs - lastMs))
      lastMs = nowMs
      request.current = animation.isMoving ? requestAnimationFrame(onFrame) : null
      setFrameMs(nowMs)
    }
    request.current = requestAnimationFrame(onFrame)
  })
  useLayoutEffect(() => () => cancelAnimationFrame(request.current ?? 0), [])
}

interface MessageProps extends Pick<MotionProps, 'open'> {
  readonly mark: MessageMark
  readonly em: number
  readonly scale: number
  readonly isSelected: boolean
}

function Message({ mark, em, scale, isSelected, open }: MessageProps): JSX.Element {
  const { flight, trail, at, degrees, isLost, opacity, label } = mark
  const { isRoutine, isReply } = flight
  // A click needs the press and the release on one element, which a moving message does not allow.
  const onPointerDown = (event: PointerEvent): void => {
    event.preventDefault()
    if (event.button === 0) open({ kind: 'message', flight }, at)
  }
  return (
    <g
      class={`message ${isRoutine ? 'routine' : 'notable'} ${isReply ? 'reply' : 'request'}`}
      data-message={flight.number ?? (flight.sample === undefined ? 'unnumbered' : 'sample')}
      data-label={flight.label}
      data-state={isLost ? 'lost' : 'flying'}
      opacity={opacity}
      onPointerDown={onPointerDown}
    >
      {!isRoutine && <path class="trail" fill="none" d={trail} />}
      <g transform={`translate(${coordinates(at)}) scale(${em})`}>
        <circle class={isSelected ? 'hit selected' : 'hit'} r={isRoutine ? 0.85 : 1.25} />
        <MessageShape degrees={degrees} isLost={isLost} scale={isRoutine ? 0.62 * scale : scale} />
      </g>
      {label !== undefined && (
        <g class="tag" transform={`translate(${coordinates(label)})`}>
          <rect width={label.width} height={label.height} rx={0.3 * em} />
          <text x={label.width / 2} y={label.height / 2}>
            {label.text}
          </text>
        </g>
      )}
    </g>
  )
}

interface ShapeProps {
  readonly degrees: number
  readonly isLost: boolean
  readonly scale: number
}

/** A drop that points in its direction, about one unit long; or a cross. */
export function MessageShape({ degrees, isLost, scale }: ShapeProps): JSX.Element {
  if (isLost) return <path class="lost" transform={`scale(${scale})`} d="M-.42-.42L.42 .42M.42-.42L-.42 .42" />
  return <path class="shape" transform={`rotate(${degrees.toFixed(1)}) scale(${scale})`} d="M.72 0L.12 .39A.46 .46 0 1 1 .12-.39Z" />
}
