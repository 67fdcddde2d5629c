/** Entry point of a node process in primary mode. */
import { primary } from '../../modes/primary/primary.ts'
import { runNode } from '../main.ts'

runNode(primary)
