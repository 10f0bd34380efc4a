/// Lockstep's release number. This is its only source: the packages take it from `lockstep --version`.
package let lockstepVersion = "1.2.0"
