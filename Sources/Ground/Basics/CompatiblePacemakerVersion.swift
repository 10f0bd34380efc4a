/// The Pacemaker version that is reported to clients, which use it to decide which options and terms to expect.
package let compatiblePacemakerVersion = "2.1.5"
