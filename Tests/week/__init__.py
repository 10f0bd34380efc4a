"""An ordinary week: real services on a pair, under the routine work of an administrator. See docs/development/testing.md."""
