"""Compares the harm that Lockstep and Pacemaker do with stock resource agents. docs/development/testing.md describes it."""
