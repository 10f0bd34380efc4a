/// What the messaging layer does to the packets that this node sends.
package enum LinkProtection: Sendable {
    case unprotected, authenticated, encrypted
}
