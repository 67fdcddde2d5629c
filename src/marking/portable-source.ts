/** A mode has functions, so it cannot be sent to another thread or process. A key's modes are left behind, and loaded there by name. */
import { loadBundledModes } from '../runner/bundled-modes.ts'
import type { LabSource } from '../runner/lab-loader.ts'

export type PortableSource = Pick<LabSource, 'file' | 'text' | 'lab'>

export function portableSourceOf({ file, text, lab }: LabSource): PortableSource {
  return { file, text, lab }
}

export async function loadSource(source: PortableSource): Promise<LabSource> {
  return { ...source, protocols: await loadBundledModes(source.lab.runs.map(({ mode }) => mode)) }
}
