/** The modes and checkers that a lab file may name without loading anything. */
import { checkCatalog } from '../../checkers/catalog.ts'
import type { LabContext } from '../../language/lab-file/lab-file-parser.ts'
import { modes } from '../../modes/core-modes.ts'

export const labContext: LabContext = { modes: [...modes.values()], checkers: [...checkCatalog.values()] }
