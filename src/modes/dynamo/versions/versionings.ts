/** The versioning schemes, by the value of the setting `versions`. */
import type { DynamoBug } from '../bugs.ts'
import type { DynamoOptions } from '../settings.ts'
import type { Versioning } from '../versions.ts'
import { classicVectorClocks } from './classic.ts'
import type { VersioningFactory } from './copy.ts'
import { dottedVersionVectors } from './dotted.ts'
import { lastWriteWins } from './lww.ts'
import { mergedVectorClock } from './merged.ts'

export const versioningSchemes: Readonly<Record<DynamoOptions['versions'], VersioningFactory>> = {
  dotted: dottedVersionVectors,
  classic: classicVectorClocks,
  merged: mergedVectorClock,
  lww: lastWriteWins,
}

export function createVersioning({ versions, clockCap }: DynamoOptions, bug: DynamoBug): Versioning {
  return versioningSchemes[versions]({ clockCap, equalDominates: bug === 'equal-dominates', pruneOwnDot: bug === 'prune-own-dot' })
}
