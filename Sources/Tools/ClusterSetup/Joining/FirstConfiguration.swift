/// The corosync.conf(5) of a cluster that begins with one node.
struct FirstConfiguration: Sendable, Equatable {
    var clusterName: String
    var nodeName: String
    /// By link, from 0.
    var addresses: [String]

    var text: String {
        let links = addresses.enumerated().map { "        ring\($0)_addr: \($1)\n" }.joined()
        return """
            # Written by: crm cluster init. Nodes come with crm cluster invite, and leave with crm cluster remove.
            totem {
                version: 2
                cluster_name: \(clusterName)
                config_version: 1
                transport: knet
                crypto_cipher: aes256
                crypto_hash: sha256
            }
            nodelist {
                node {
                    name: \(nodeName)
                    nodeid: 1
            \(links)    }
            }
            quorum {
                provider: corosync_votequorum
            }

            """
    }
}
