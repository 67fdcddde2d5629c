import { UsageError } from './usage-error.ts'

/** Throws UsageError if a file has a later format than `latest`, since its fields may then mean something else. */
export function refuseNewerFormat(file: string, format: unknown, latest: number): void {
  if (typeof format === 'number' && format > latest)
    throw new UsageError(
      `${file} has format ${format}, but this version of Splitbrain reads only formats up to ${latest}. Upgrade Splitbrain to open it`,
    )
}
