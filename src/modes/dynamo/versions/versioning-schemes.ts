/** The versioning schemes, by the value of the setting `versions`. */
import type { DynamoBug } from '../bugs.ts'
import type { DynamoOptions } from '../settings.ts'
import { classicVectorClocks } from './classic-vector-clocks.ts'
import { dottedVersionVectors } from './dotted-version-vectors.ts'
import { lastWriteWins } from './last-write-wins.ts'
import { mergedVectorClock } from './merged-vector-clock.ts'
import type { VersioningFactory } from './version-helpers.ts'
import type { Versioning } from './version-types.ts'

export const versioningSchemes: Readonly<Record<DynamoOptions['versions'], VersioningFactory>> = {
  dotted: dottedVersionVectors,
  classic: classicVectorClocks,
  merged: mergedVectorClock,
  lww: lastWriteWins,
}

export function createVersioning({ versions, clockCap }: DynamoOptions, bug: DynamoBug): Versioning {
  return versioningSchemes[versions]({ clockCap, equalDominates: bug === 'equal-dominates', pruneOwnDot: bug === 'prune-own-dot' })
}
