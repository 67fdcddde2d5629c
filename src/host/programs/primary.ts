import { primary } from '../../modes/primary/primary.ts'
import { runNode } from '../main.ts'

runNode(primary)
